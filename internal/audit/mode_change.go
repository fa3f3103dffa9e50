package audit

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/network/migration"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// modeChange is a running pod whose replacement will be in another data plane mode.
type modeChange struct {
	pod *workload.Workload
	// template has the metadata and spec of the replacement.
	template *document.Node
	from, to mesh.Mode
	// reason says what selects the new mode.
	reason string
}

// modeChangeOf compares a pod with the template of its replacement. It returns nil if the mode stays.
func (c *Cluster) modeChangeOf(ctx context.Context, pod, next *workload.Workload, state surroundings.Surroundings) *modeChange {
	// Without a status, the labels decide as they do for a new pod.
	template := document.View(slices.DeleteFunc(slices.Clone(next.Pod.Entries()), func(field *document.Node) bool { return field.Key == "status" })...)
	selected := mesh.Of(ctx, mesh.FindSidecar(template), pod.Object.Namespace, state)
	change := &modeChange{pod, template, runningMode(ctx, pod, state), selected.Mode(), selected.Reason}
	if change.from == change.to || change.from == mesh.UnknownMode || change.to == mesh.UnknownMode ||
		change.from == mesh.SidecarMode && !selected.OptedOut && c.injectsByDefault(template, pod.Object.Namespace) {
		return nil
	}
	return change
}

// injectorName ends the names of the webhooks of Istio's injector.
const injectorName = "sidecar-injector.istio.io"

func (c *Cluster) hasInjector() bool {
	return slices.ContainsFunc(c.hooks(), func(h hook) bool { return strings.HasSuffix(h.Name, injectorName) })
}

// injectsByDefault reports whether Istio's enableNamespacesByDefault gives a pod a sidecar without any label.
func (c *Cluster) injectsByDefault(template *document.Node, namespace string) bool {
	return !template.At("spec", "hostNetwork").IsTrue() && slices.ContainsFunc(c.hooks(), func(h hook) bool {
		return h.Name == "auto."+injectorName &&
			h.excludedBy(c.namespaces[namespace].labels, surroundings.Labels(template.At("metadata", "labels"))) == ""
	})
}

// needsRestart is false between ambient mode and no mesh: istio-cni makes that change to running pods.
func (m *modeChange) needsRestart() bool {
	return m.from == mesh.SidecarMode || m.to == mesh.SidecarMode
}

func (m *modeChange) String() string {
	switch {
	case m.from == mesh.NoMesh && m.to == mesh.SidecarMode:
		return "the restart gives pods a sidecar, because " + m.reason
	case m.from == mesh.SidecarMode && m.to == mesh.NoMesh:
		return "the restart removes the sidecar from pods, because " + m.reason
	case m.needsRestart():
		return fmt.Sprintf("the restart moves pods from %s to %s mode (see docs/ambient.md)", m.from, m.to)
	case m.to == mesh.AmbientMode:
		return "the restart puts pods in ambient mode"
	default:
		return "the restart takes pods out of ambient mode"
	}
}

// undo returns the command after which a restart restores the present mode. It returns "" if the
// template has to change, because the namespace's labels do not decide.
func (m *modeChange) undo(ctx context.Context, namespaceLabels map[string]string) string {
	labels, edits := map[string]string{}, []string{}
	maps.Copy(labels, namespaceLabels)
	restored, value := "", ""
	if m.from == mesh.SidecarMode {
		restored, value = mesh.InjectionLabel, "enabled"
		if revision := mesh.RevisionOf(m.pod.Pod, nil); revision != "" && revision != "default" {
			restored, value = mesh.RevisionLabel, revision
		}
	}
	for _, label := range []string{mesh.InjectionLabel, mesh.RevisionLabel} {
		if _, set := labels[label]; label == restored {
			labels[label], edits = value, append(edits, label+"="+value)
		} else if set {
			delete(labels, label)
			edits = append(edits, label+"-")
		}
	}
	namespace := m.pod.Object.Namespace
	if len(edits) == 0 || migration.Relabeled(ctx, m.template, namespace, labels) != m.from {
		return ""
	}
	return "kubectl label --overwrite namespace " + namespace + " " + strings.Join(edits, " ")
}
