package companions

import (
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// runningPods returns the running pods in the manifests that the policies would select. Policies take
// effect at once, so they must suit these pods as well as the template.
func (s *generator) runningPods() (running []*links.Client) {
	for _, client := range s.inputs.Clients() {
		if client.IP.IsValid() && client.Object.Namespace == s.namespace() && surroundings.HasLabels(client.Pod.At("metadata", "labels"), s.labels) {
			running = append(running, client)
		}
	}
	return running
}

// ownsPod reports whether a selected pod comes from the workload's template.
func (s *generator) ownsPod(pod *links.Client) bool {
	owner := workload.OwnerOf(pod.In.Root)
	return workload.ControllerOf(pod.In.Root) == nil || owner.Kind == s.workload.Object.Kind && owner.Name == s.workload.Object.Name
}

// awaitsRestart reports whether one of the workload's own running pods is in another mode than the
// template, and records an omission if so. Objects written for one mode break connections in another.
func (s *generator) awaitsRestart(owns func(*links.Client) bool) bool {
	wanted := s.surface.Membership.Mode()
	at := slices.IndexFunc(s.running, func(pod *links.Client) bool { return owns(pod) && pod.Proxy.Mode() != wanted })
	if at < 0 {
		return false
	}
	phrases := map[mesh.Mode]string{
		mesh.SidecarMode: "with a sidecar", mesh.AmbientMode: "in ambient mode", mesh.NoMesh: "outside the mesh",
		mesh.UnknownMode: "without being fully enrolled in ambient mode",
	}
	pod := s.running[at]
	s.omitFor(verdict.CompanionRestart, pod.In, nil, "mesh objects skipped: %s runs %s, but will run %s after a restart; %s",
		pod.Object, phrases[pod.Proxy.Mode()], phrases[wanted], s.restartAdvice())
	return true
}

// runningWithoutTunnel returns why an ambient client cannot use mTLS with one of the running pods, or "".
func (s *generator) runningWithoutTunnel(ctx context.Context) string {
	for _, pod := range s.running {
		if pod.Proxy.Mode() != mesh.SidecarMode {
			continue
		}
		if hbone := mesh.HBONEOf(ctx, mesh.FindSidecar(pod.Pod), s.namespace(), s.inputs); hbone.Accepted != mesh.Yes {
			return fmt.Sprintf("is in ambient mode and cannot use mTLS, because running %s does not accept HBONE: %s; %s", pod.Object, hbone.Reason, s.restartAdvice())
		}
	}
	return ""
}

func (s *generator) restartAdvice() string {
	if slices.ContainsFunc(s.workload.Processes, func(p *workload.Process) bool { return p.Role == catalogue.Broker }) {
		return "restart the brokers first"
	}
	return "restart the servers first"
}
