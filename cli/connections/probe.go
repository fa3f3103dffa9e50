package connections

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/charts"
	"github.com/sluice-dev/sluice/internal/audit"
	"github.com/sluice-dev/sluice/internal/network/probe/ephemeral"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/webhook"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/wait/target"
)

// probeOptions holds the flags of --probe.
type probeOptions struct {
	enabled bool
	image   string
	timeout time.Duration
}

// defaultProbeTimeout leaves time for an image pull and for connections that time out.
const defaultProbeTimeout = 3 * time.Minute

// zooKeeperPort is ZooKeeper's usual client port.
const zooKeeperPort = 2181

func (q *options) addProbeFlags(command *cobra.Command) {
	flags := command.Flags()
	flags.BoolVar(&q.probe.enabled, "probe", false, "also test the connection from an ephemeral container in the client's pod")
	flags.StringVar(&q.probe.image, "probe-image", "", "Sluice `IMAGE` for --probe (default: images.wait in the settings, the webhook's image, or that of this version)")
	flags.DurationVar(&q.probe.timeout, "probe-timeout", defaultProbeTimeout, "how long to wait for the result of --probe")
}

// checkProbeFlags rejects --probe for a question that cannot be probed.
func (q *options) checkProbeFlags(asked question) error {
	switch p := &q.probe; {
	case !p.enabled && (p.image != "" || p.timeout != defaultProbeTimeout):
		return errors.New("--probe-image and --probe-timeout need --probe")
	case !p.enabled:
		return nil
	case len(q.files) > 0:
		return errors.New("--probe needs a running pod, so it cannot be used with -f")
	case asked.client == "":
		return errors.New("--probe tests one connection; specify CLIENT and HOST:PORT")
	case asked.client == outside:
		return errors.New(`--probe runs in the client's pod, and "outside" has none; test with a Kafka client outside the cluster`)
	case p.timeout <= 0:
		return fmt.Errorf("invalid --probe-timeout %s: use a positive duration such as 3m", p.timeout)
	// A container with a bad image would stay in the pod.
	case p.image != "" && !regexp.MustCompile(`^[A-Za-z0-9][\w./:@-]*$`).MatchString(p.image):
		return fmt.Errorf("invalid --probe-image %q: use REPOSITORY:TAG or REPOSITORY@DIGEST", p.image)
	}
	return nil
}

// observe probes the connection from a pod of the member.
func (q *options) observe(ctx context.Context, from *graph.Member, one *graph.Connection) (*observation, error) {
	to, err := target.Parse(one.To)
	switch {
	case err != nil:
		return nil, fmt.Errorf("cannot probe %w", err)
	case one.Usage.Protocol == links.ZooKeeper, one.Usage.Protocol != links.Kafka && to.Port == zooKeeperPort:
		return nil, fmt.Errorf("--probe only tests Kafka, and %s is a ZooKeeper address; omit --probe", one.To)
	case from.In.Root.Get("kind").Text() != "Pod":
		return nil, fmt.Errorf("%s has no running pod to probe from; wait until it has one, or omit --probe", from.Named())
	}
	config, err := q.connection.Cluster.Config()
	if err != nil {
		return nil, err
	}
	cluster, err := ephemeral.NewCluster(config)
	if err != nil {
		return nil, err
	}
	image, err := q.probeImage(ctx, config, cluster)
	if err != nil {
		return nil, err
	}
	metadata := from.In.Root.Get("metadata")
	result, err := cluster.Run(ctx, &ephemeral.Request{
		Namespace: metadata.Get("namespace").Text(), Pod: metadata.Get("name").Text(), Container: one.Usage.Container.Get("name").Text(),
		Address: to.Address(), TLS: one.Usage.Security.TLS == mesh.Yes, Image: image, Timeout: q.probe.timeout,
		Started: func(r *ephemeral.Result) {
			_, _ = fmt.Fprintf(q.Stderr, "Probing from pod %s with image %s. Container %s stays in the pod's spec.\n", r.Pod, image, r.Container)
		},
	})
	if interrupted, ok := errors.AsType[*ephemeral.InterruptedError](err); ok {
		q.Warn(interrupted) // an interrupted command prints no error
	}
	if err != nil {
		return nil, err
	}
	return newObservation(result, one), nil
}

// probeImage prefers the images that the cluster's nodes are known to pull.
func (q *options) probeImage(ctx context.Context, config *rest.Config, cluster *ephemeral.Cluster) (string, error) {
	if q.probe.image != "" {
		return q.probe.image, nil
	}
	settings, err := q.Settings()
	if err != nil {
		return "", err
	}
	if q.SettingsFile == "" {
		// Reading the cluster has already warned about unreadable settings.
		if used, ok, _ := audit.ServersSettings(ctx, config, webhook.MutatingName); ok {
			settings = used
		}
	}
	image := settings.Images.Wait
	if image == "" {
		image = cluster.WebhookImage(ctx, webhook.MutatingName)
	}
	if image == "" {
		if q.Released == "" {
			return "", errors.New("no Sluice image was found in the cluster, and a development build has no published one; select an image with --probe-image")
		}
		var values struct{ Image struct{ Repository string } }
		text, err := fs.ReadFile(charts.Sluice(), "values.yaml")
		if err := cmp.Or(err, yaml.Unmarshal(text, &values)); err != nil {
			return "", err
		}
		image = values.Image.Repository + ":" + q.ImageTag
	}
	return settings.Images.From(image), nil
}

// writeObservation prints an observation below the predicted steps.
func (q *options) writeObservation(observed *observation, predicted *graph.Connection) error {
	lead := "observed " + string(observed.Answer) + ":"
	if style := q.OutputStyle(); observed.Answer == mesh.Yes {
		lead = style.Good(lead)
	} else if observed.Answer == mesh.No {
		lead = style.Bad(lead)
	}
	if _, err := fmt.Fprintf(q.Stdout, "\n%s %s\n", lead, observed.Because); err != nil {
		return err
	}
	rows := [][]string{{marks[mesh.Yes], "pod", fmt.Sprintf("%s, as user %d and group %d", observed.Pod, observed.User, observed.Group)}}
	for _, step := range observed.Hops {
		rows = append(rows, []string{marks[step.Answer], step.Name, step.Message})
	}
	if err := q.WriteTable(nil, rows); err != nil {
		return err
	}
	var text strings.Builder
	for _, assumption := range observed.Assumptions {
		fmt.Fprintf(&text, "assumed: %s\n", assumption)
	}
	switch {
	case observed.Disagrees && observed.Answer == mesh.No:
		text.WriteString("The probe disagrees with the predicted yes, and decides the exit code. Look for a cause outside the manifests, such as a firewall, DNS or a broker that is down.\n")
	case observed.Disagrees:
		text.WriteString("The probe disagrees with the predicted no, and decides the exit code. The cluster may not enforce the policy above, or not yet.\n")
	case observed.Answer == mesh.Unknown:
		fmt.Fprintf(&text, "The predicted %s decides the exit code.\n", predicted.Answer)
	}
	_, err := fmt.Fprint(q.Stdout, text.String())
	return err
}
