package audit

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/meshid/nodeidentity"
	"github.com/sluice-dev/sluice/internal/meshid/rotation"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Identity is the state of mesh identity on a running broker or controller.
type Identity struct {
	// Listeners have mesh identity, as in "CLIENTS:9092". Without any, the other fields are empty.
	Listeners []string `json:"listeners"`
	// PluginVersion is the tag or digest of the image that the plugin was taken from, or "unknown".
	PluginVersion string `json:"pluginVersion,omitempty"`
	// Secret is which value of the Secret the proxy holds: "current", "older", "missing" or "unknown".
	Secret string `json:"secret,omitempty"`
}

// secretMetadata is what is known about a namespace's identity Secret. Its data is never read.
type secretMetadata struct {
	history rotation.History
	missing bool
	unread  error
}

func (c *Cluster) identitySecret(ctx context.Context, namespace string) secretMetadata {
	if known, ok := c.secrets.Load(namespace); ok {
		return known.(secretMetadata)
	}
	if c.watched != nil {
		return secretMetadata{unread: errors.New("the reviewer may not read Secrets; run sluice audit to see whether the proxy holds the current value of " + identity.SecretName)}
	}
	secret := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"}}
	var read secretMetadata
	switch err := c.reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: identity.SecretName}, secret); {
	case apierrors.IsNotFound(err):
		read.missing = true
	case err != nil:
		read.unread = fmt.Errorf("cannot determine whether the identity Secret exists and the proxies hold its current value: %w", err)
	default:
		read.history = rotation.HistoryOf(secret)
	}
	c.secrets.Store(namespace, read)
	return read
}

func (s secretMetadata) stateOf(root *document.Node) rotation.State {
	var pod corev1.Pod
	if err := json.Unmarshal(root.AppendJSON(nil), &pod); err != nil {
		return rotation.Unknown
	}
	if state := s.history.State(&pod); state != rotation.Unused {
		return state
	}
	return rotation.Unknown // the proxy was set up by hand, with another Secret
}

func mountsIdentitySecret(pod *document.Node) bool {
	return slices.ContainsFunc(pod.At("spec", "volumes").Items(), func(volume *document.Node) bool {
		return volume.At("secret", "secretName").Text() == identity.SecretName
	})
}

// checkIdentity describes the mesh identity of a pod, and reports what a restart would update.
func (c *Cluster) checkIdentity(ctx context.Context, pod *Pod, w *workload.Workload, s *settings.Settings) {
	process := nodeidentity.KafkaProcess(w)
	config := broker.Of(process)
	if process == nil {
		return
	}
	pod.Identity = &Identity{Listeners: []string{}}
	for _, port := range nodeidentity.Ports(w.Pod) {
		pod.Identity.Listeners = append(pod.Identity.Listeners, broker.Describe(*config.ListenerOn(port)))
	}
	if len(pod.Identity.Listeners) == 0 {
		return
	}
	version, current := nodeidentity.ImageVersion(mutators.PluginImage(w.Pod)), nodeidentity.ImageVersion(s.Identity.Image)
	if pod.Identity.PluginVersion = cmp.Or(version, "unknown"); version != "" && current != "" && version != current {
		pod.Problems = append(pod.Problems, Problem{verdict.AuditPluginOutdated, verdict.Info, "runs plugin version " + version + ", and the webhook injects " + current})
	}
	secret := c.identitySecret(ctx, w.Object.Namespace)
	state := secret.stateOf(w.Root)
	switch pod.Identity.Secret = string(state); {
	case secret.missing && mountsIdentitySecret(w.Pod):
		pod.Identity.Secret = "missing"
	case secret.unread != nil:
		pod.Problems = append(pod.Problems, Problem{verdict.AuditSecretOutdated, verdict.Info, secret.unread.Error()})
	case state == rotation.Older:
		pod.Problems = append(pod.Problems, Problem{verdict.AuditSecretOutdated, verdict.Warning, "its proxy started before the last rotation of Secret " + identity.SecretName})
	case state == rotation.Unknown && w.Root.At("status", "phase").Text() == string(corev1.PodRunning) && mountsIdentitySecret(w.Pod):
		pod.Problems = append(pod.Problems, Problem{verdict.AuditSecretOutdated, verdict.Warning,
			"the timestamps do not show whether its proxy holds the current value of Secret " + identity.SecretName})
	}
}

// identityRow is a broker or controller in the table of mesh identity.
type identityRow struct{ Pod, Listeners, Plugin, Secret string }

// identityRows lists all brokers and controllers, or none if the cluster does not use mesh identity.
func (r *Report) identityRows() (rows []identityRow) {
	used := false
	for i := range r.Pods {
		if pod := &r.Pods[i]; pod.Identity != nil {
			used = used || len(pod.Identity.Listeners) > 0
			rows = append(rows, identityRow{
				pod.Object.Namespace + "/" + pod.Object.Name, cmp.Or(strings.Join(pod.Identity.Listeners, ", "), "none"),
				cmp.Or(pod.Identity.PluginVersion, "-"), cmp.Or(pod.Identity.Secret, "-"),
			})
		}
	}
	if !used {
		return nil
	}
	return rows
}

func (r *Report) writeIdentity(out *strings.Builder, style report.Style) {
	rows := r.identityRows()
	if len(rows) == 0 {
		return
	}
	fmt.Fprintf(out, "\n%s\n", style.Heading("Mesh identity"))
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		fmt.Fprintf(table, "  %s\tlisteners: %s\tplugin: %s\tsecret: %s\n", row.Pod, row.Listeners, row.Plugin, row.Secret)
	}
	_ = table.Flush() // writing to a strings.Builder cannot fail
}
