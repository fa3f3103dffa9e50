package multicluster

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Advertise decides which listeners can safely advertise a Service for each broker. entries describes
// the changes, and is empty if there are none. left explains the other listeners.
func Advertise(ctx context.Context, w *workload.Workload, state surroundings.Surroundings) (plan *workload.NetworkPlan, entries string, left []workload.ListenerProblem) {
	const unchanged = "advertised.listeners not changed: "
	plan, problem := w.AcrossNetworks()
	if problem != nil {
		problem.Because = unchanged + problem.Because
		return nil, "", []workload.ListenerProblem{*problem}
	}
	if plan == nil {
		return nil, "", nil
	}
	skip := func(why verdict.Code, format string, arguments ...any) {
		left = append(left, workload.ListenerProblem{Why: why, Near: script.At(plan.Process.Container), Because: fmt.Sprintf(format, arguments...)})
	}
	if member := w.InMesh(ctx, state); member.Answer == mesh.No {
		skip(verdict.NetworksUnsupported, unchanged+"the pods have no sidecar: %s", member.Reason)
		return nil, "", left
	}
	var changed []string
	for _, listener := range plan.Listeners {
		switch {
		case listener.Already:
			skip(verdict.NetworksAlready, "listener %s already advertises a Service", listener.Name)
		case listener.Manual != "":
			skip(verdict.NetworksManual, "listener %s not changed: %s; advertise %s", listener.Name, listener.Manual, listener.Entry)
		default:
			if lack := lackingService(ctx, w, state, listener); lack != "" {
				skip(verdict.NetworksServicesFirst, unchanged+"listener %s needs a Service for each broker, and %s", listener.Name, lack)
				return nil, "", left
			}
			changed = append(changed, listener.Entry)
		}
	}
	return plan, strings.Join(changed, ", "), left
}

// lackingService describes the first broker Service that would break a listener, or returns "". One
// that is not visible only counts if replication depends on it.
func lackingService(ctx context.Context, w *workload.Workload, state surroundings.Surroundings, listener workload.NetworkListener) string {
	for _, pod := range workload.Replicas(w.Root) {
		name := pod.Name + workload.BrokerServiceSuffix
		service, known := state.Object(ctx, surroundings.Service, w.Object.Namespace, name)
		spec := service.Root.Get("spec")
		leads := slices.ContainsFunc(spec.Get("ports").Items(), func(port *document.Node) bool {
			number, _ := port.Get("port").Int()
			return int(number) == listener.Port && workload.TargetPort(w.Pod, port) == listener.Port
		})
		switch {
		case known != surroundings.Found && listener.InterBroker:
			return "replication uses it too, but Service " + name + " is not in the manifests; pass the output of sluice companions --across-networks"
		case known != surroundings.Found:
		case !leads || surroundings.Headless(service) || !surroundings.Serves(service, pod.Labels):
			return fmt.Sprintf("Service %s has no cluster IP that leads to port %d of %s", name, listener.Port, pod.Name)
		case listener.InterBroker && !spec.Get("publishNotReadyAddresses").IsTrue():
			return "replication uses it too, but Service " + name + " lacks publishNotReadyAddresses"
		}
	}
	return ""
}
