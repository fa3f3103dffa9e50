package audit

import (
	"context"
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// ModeCounts counts pods or workloads by data plane mode.
type ModeCounts struct {
	Sidecar int `json:"sidecar"`
	Ambient int `json:"ambient"`
	None    int `json:"none"`
	// Unknown counts those that istio-cni is still enrolling, and clients whose pods are unknown.
	Unknown int `json:"unknown,omitempty"`
}

// plus returns the counts with one more in that mode.
func (c ModeCounts) plus(mode mesh.Mode) ModeCounts {
	switch mode {
	case mesh.SidecarMode:
		c.Sidecar++
	case mesh.AmbientMode:
		c.Ambient++
	case mesh.NoMesh:
		c.None++
	default:
		c.Unknown++
	}
	return c
}

// String lists the counts that are not zero, as in "2 sidecar, 1 ambient".
func (c ModeCounts) String() string {
	var parts []string
	for _, one := range []struct {
		count int
		name  string
	}{{c.Sidecar, "sidecar"}, {c.Ambient, "ambient"}, {c.None, "outside the mesh"}, {c.Unknown, "unknown"}} {
		if one.count > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", one.count, one.name))
		}
	}
	return strings.Join(parts, ", ")
}

// modesSentence counts the pods and their clients by mode. It is empty if there are no pods.
func (r *Report) modesSentence() string {
	if r.PodModes == (ModeCounts{}) {
		return ""
	}
	sentence := "Kafka and ZooKeeper pods: " + r.PodModes.String() + "."
	if r.ClientModes != (ModeCounts{}) {
		sentence += " Client workloads: " + r.ClientModes.String() + "."
	}
	return sentence
}

// runningMode returns the mode that a pod is in now, which its namespace's labels may no longer select.
func runningMode(ctx context.Context, pod *workload.Workload, state surroundings.Surroundings) mesh.Mode {
	member := pod.InMesh(ctx, state)
	member.Answer = mesh.AnswerOf(pod.Sidecar.Container != nil)
	return member.Mode()
}

// checkMode reports a running pod that is not in the mode that its labels select.
func (p *Pod) checkMode(ctx context.Context, w *workload.Workload, state surroundings.Surroundings) {
	member := w.InMesh(ctx, state)
	withoutStatus := mesh.Sidecar{Pod: document.View(w.Pod.Get("metadata"), w.Pod.Get("spec"))}
	switch {
	case p.Mesh == mesh.SidecarMode:
	case member.Answer == mesh.Yes && p.Mesh == mesh.AmbientMode:
		p.Problems = append(p.Problems, Problem{verdict.AuditNotInjected, verdict.Warning, "is in ambient mode, and gets a sidecar when it restarts: " + member.Reason})
	case member.Answer == mesh.Yes:
		p.Problems = append(p.Problems, Problem{verdict.AuditNotInjected, verdict.Error, "has no sidecar although injection is enabled: " + member.Reason})
	case p.Mesh == mesh.NoMesh && mesh.Of(ctx, withoutStatus, w.Object.Namespace, state).Mode() == mesh.AmbientMode:
		p.Problems = append(p.Problems, Problem{verdict.AuditNotEnrolled, verdict.Error, "is labeled for ambient mode, but istio-cni has not enrolled it"})
	}
}

// namespaceMode describes the mode of a pod without labels of its own, and the injection label that
// selects it.
func (c *Cluster) namespaceMode(ctx context.Context, name string) string {
	mode := mesh.Of(ctx, mesh.Sidecar{Pod: document.NewMapping()}, name, c.moved.State(c.current())).Mode()
	for _, label := range []string{mesh.InjectionLabel, mesh.RevisionLabel} {
		if value := c.namespaces[name].labels[label]; value != "" && mode != mesh.AmbientMode {
			return fmt.Sprintf("%s (%s=%s)", mode, label, value)
		}
	}
	return string(mode)
}
