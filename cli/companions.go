package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

func companionsCommand(a *app.App) *cobra.Command {
	var output, expose string
	var allClients bool
	command := &cobra.Command{
		Use:   "companions FILE|DIR|-...",
		Short: "Write the objects that a pod cannot carry: policies of the mesh, budgets, Services",
		Long: `Companions writes, as YAML to commit, the objects that brokers, controllers and ZooKeeper
need beside them in a mesh and that the manifests do not have:

  DestinationRule      mTLS to a headless Service, also before its pods are there; none to servers
                       without a sidecar, where a rule for all hosts demands it
  PeerAuthentication   STRICT mTLS to the pods
  PodDisruptionBudget  one pod at a time when nodes are drained
  AuthorizationPolicy  ZooKeeper's quorum for its members only, and each other port of brokers,
                       controllers and ZooKeeper for the service accounts that dial it
  EnvoyFilter          short elections of ZooKeeper
  Service              the headless one that a StatefulSet names, with protocols

For a Strimzi Kafka resource it writes the first two and the AuthorizationPolicy. Ports 9090, 9091
and 8443 are left open unless the Cluster Operator is among the files and has a sidecar.

With --expose HOST, or for pods with the annotation sluice.dev/expose: HOST, it also writes what clients
outside of the mesh need, who then find the pod kafka-0 by kafka-0.HOST:

  Gateway              takes them in, and passes their TLS on
  VirtualService       leads the name of each broker to that broker
  Service              one for each broker, and one for all
  AuthorizationPolicy  nobody but the gateway on that listener of the brokers

Each has a comment that says for what it is, and why. What is not written, and why, is said
on standard error, with a code that sluice explain explains. What is among the manifests
or in the context is not written again: give all files of a workload, and with --context
what else is in the cluster, as sluice context export writes it.

Clients are workloads that name the address of a Service. The files may not show all of them,
so that Istio only tries the policy for them, and denies nobody, until you take its annotation
istio.io/dry-run away.

A directory stands for the files below it with the extension yaml, yml or json; hidden
ones are left out, and links to directories are not followed. "-" is standard input.

Exit code: 0 all is written, or nothing is missing; 2 wrong usage, or input that could not
be read.`,
		Example: `  # What is missing beside these manifests
  sluice companions --context namespaces.yaml manifests/

  # Into a file beside them; a second run finds nothing to write
  sluice companions --context namespaces.yaml -o manifests/mesh.yaml manifests/

  # Let clients outside of the mesh reach each broker, by the gateway whose Deployment is in the context
  sluice companions --expose kafka.example.com --context namespaces.yaml --context gateway.yaml manifests/

  # With what is in the cluster
  sluice context export > cluster.yaml
  kubectl get -o yaml deployment,statefulset,cronjob -A > clients.yaml
  helm template my-kafka ./chart -n kafka | sluice companions -n kafka \
    --context cluster.yaml --context clients.yaml -`,
		Args:              app.AtLeastOneFile,
		ValidArgsFunction: app.CompleteManifests,
		RunE: app.Running(func(ctx context.Context, arguments []string) error {
			asked := &pipeline.Files{AllClients: allClients}
			if expose != "" {
				to, err := workload.ReadExposure(expose)
				if err != nil {
					return fmt.Errorf("--expose: %w", err)
				}
				asked.Expose = &to
			}
			return writeCompanions(ctx, a, arguments, output, asked)
		}),
	}
	a.ReviewFlags(command)
	command.Flags().StringVarP(&output, "output", "o", app.StandardInput, "`FILE` to write, a new one; - is standard output")
	_ = command.MarkFlagFilename("output", app.ManifestExtensions...)
	command.Flags().BoolVar(&allClients, "all-clients", false, "the files show all clients: have the policy for them deny others at once")
	command.Flags().StringVar(&expose, "expose", "", "`HOST` or HOST:PORT of a gateway: write what leads clients outside of the mesh to each broker, as POD.HOST")
	return command
}

// create writes a file that is not there yet, and leaves none of which a part is missing.
func create(name string, content []byte) error {
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644) //nolint:gosec // others may read a manifest
	switch {
	case errors.Is(err, fs.ErrExist):
		return fmt.Errorf("%s: is there already; give it as a manifest and write what else is missing to another file, or remove it", name)
	case err != nil:
		return app.Readable(name, err)
	}
	_, err = file.Write(content)
	if err := errors.Join(err, file.Close()); err != nil {
		_ = os.Remove(name)
		return app.Readable(name, err)
	}
	return nil
}

// beside gathers the companions of one run.
type beside struct {
	*app.App
	out bytes.Buffer
	// written are the documents by the objects that they describe.
	written map[verdict.Object][]byte
	// files are what the inputs and the context tell of the surroundings.
	files pipeline.Files
	// workloads counts those that were recognised.
	workloads int
}

func writeCompanions(ctx context.Context, a *app.App, arguments []string, output string, asked *pipeline.Files) error {
	inputs := a.Inputs(arguments)
	review, problems, err := a.Prepare(ctx, inputs)
	if err != nil {
		return err
	}
	outcome := app.Tally{App: a}
	outcome.Count(problems)
	clients, err := review.Clients(ctx, inputs)
	if err != nil {
		return err
	}
	all := &beside{App: a, written: map[verdict.Object][]byte{}, files: *asked}
	all.files.Described, all.files.Clients = review.Described, clients
	for _, in := range inputs {
		failed, err := all.input(ctx, review, in)
		if err != nil {
			return err
		}
		outcome.Count(failed)
	}
	if err := all.unruled(ctx, review, inputs); err != nil {
		return err
	}
	if err := all.say("%s", all.summary()); err != nil {
		return err
	}
	switch {
	case len(all.written) == 0:
	case output == app.StandardInput:
		if _, err := all.out.WriteTo(a.Stdout); err != nil {
			return err
		}
	default:
		if err := create(output, all.out.Bytes()); err != nil {
			return err
		}
	}
	return outcome.Exit()
}

// input looks at the objects of one input. An error ends the run; problems do not.
func (b *beside) input(ctx context.Context, r *app.Review, in *app.Input) (problems []error, err error) {
	file, err := b.Read(ctx, in)
	if err != nil {
		return []error{err}, ctx.Err()
	}
	for doc, err := range document.ReadObjects(file, nil) {
		switch {
		case ctx.Err() != nil:
			return problems, ctx.Err()
		case err != nil && (in.IsForeign(file) || in.Chart() != ""):
			continue
		case err != nil:
			problems = append(problems, err)
			continue
		}
		for root := range workload.Objects(doc.Root) {
			found := r.Pipeline.Beside(ctx, pipeline.Request{Root: root, Document: doc, Namespace: b.Namespace}, &b.files)
			if !found.Recognised {
				continue
			}
			b.workloads++
			if err := b.add(&found); err != nil {
				return problems, err
			}
		}
	}
	return problems, nil
}

// unruled adds what clients need to reach servers outside of the mesh.
func (b *beside) unruled(ctx context.Context, r *app.Review, inputs []*app.Input) error {
	if !r.Has(surroundings.DestinationRule) {
		return nil // none is in their way
	}
	network, _, err := r.Network(ctx, inputs, pipeline.Part)
	if err != nil {
		return err
	}
	for _, found := range network.Unruled(ctx) {
		b.workloads = max(b.workloads, 1)
		if err := b.add(&found); err != nil {
			return err
		}
	}
	return nil
}

// add takes the companions of one workload, and says what is left.
func (b *beside) add(found *pipeline.ObjectCompanions) error {
	for i := range found.Left {
		left := &found.Left[i]
		if err := b.say("%s:%d:%d: %s: %s [%s]", left.File, left.Line, left.Column, left.Object, left.Message, left.Reason); err != nil {
			return err
		}
	}
	for i := range found.Missing {
		missing := &found.Missing[i]
		text, err := missing.YAML(found.Object)
		if err != nil {
			return err
		}
		before, ok := b.written[missing.Object]
		_, content, _ := bytes.Cut(text, []byte("\napiVersion:"))
		switch {
		case !ok:
			if b.out.Len() > 0 {
				b.out.WriteString("---\n")
			}
			b.out.Write(text)
			b.written[missing.Object] = content
		case bytes.Equal(before, content):
			err = b.say("%s: %s is written for another workload, too [%s]", found.Object, missing.Object, verdict.CompanionAlready)
		default:
			err = b.say("%s: %s is written for another workload of the name, with other pods [%s]", found.Object, missing.Object, verdict.CompanionNameTaken)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (b *beside) say(format string, arguments ...any) error {
	_, err := fmt.Fprintf(b.Stderr, format+"\n", arguments...)
	return err
}

// summary says in a line what came of the run.
func (b *beside) summary() string {
	switch {
	case b.workloads == 0:
		return "nothing to write: no Kafka or ZooKeeper pods were recognised"
	case len(b.written) == 0:
		return "nothing to write beside " + report.Count(b.workloads, "workload")
	default:
		return fmt.Sprintf("%s written beside %s", report.Count(len(b.written), "object"), report.Count(b.workloads, "workload"))
	}
}
