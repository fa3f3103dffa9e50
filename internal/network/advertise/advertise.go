// Package advertise decides whether brokers can advertise a Service each without harm to replication
// and to their clients.
package advertise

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

// Change describes the new entries of advertised.listeners.
type Change struct {
	// Entries is empty if nothing changes.
	Entries string
	// Warnings is a suffix for the message, with what clients still need. It may be empty.
	Warnings string
}

// Services decides which listeners can safely advertise a Service for each broker. left explains the
// other listeners.
func Services(ctx context.Context, w *workload.Workload, state surroundings.Surroundings) (plan *workload.NetworkPlan, change Change, left []workload.ListenerProblem) {
	const unchanged = "advertised.listeners not changed: "
	plan, problem := w.AcrossNetworks()
	if problem != nil {
		problem.Because = unchanged + problem.Because
		return nil, Change{}, []workload.ListenerProblem{*problem}
	}
	if plan == nil {
		return nil, Change{}, nil
	}
	skip := func(why verdict.Code, format string, arguments ...any) {
		left = append(left, workload.ListenerProblem{Why: why, Near: script.At(plan.Process.Container), Because: fmt.Sprintf(format, arguments...)})
	}
	if member := w.InMesh(ctx, state); member.Answer == mesh.No {
		skip(verdict.NetworksUnsupported, unchanged+"the pods have no sidecar: %s", member.Reason)
		return nil, Change{}, left
	}
	var changed, warnings []string
	paths, missing := newPaths(ctx, w, state), missingServices(ctx, w, state)
	for _, listener := range plan.Listeners {
		switch {
		case listener.Already:
			skip(verdict.NetworksAlready, "listener %s already advertises a Service", listener.Name)
			if !listener.OwnService && missing != "" {
				skip(verdict.NetworksServicesFirst, "listener %s is already changed, but %s", listener.Name, missing)
			}
		case listener.Manual != "":
			skip(verdict.NetworksManual, "listener %s not changed: %s; advertise %s", listener.Name, listener.Manual, listener.Entry)
		default:
			if lack := lackingService(ctx, w, state, listener); lack != "" {
				skip(verdict.NetworksServicesFirst, unchanged+"listener %s needs a Service for each broker, and %s", listener.Name, lack)
				return nil, Change{}, left
			}
			if risk := paths.replicationRisk(ctx, listener); risk != "" {
				skip(verdict.NetworksReplication, unchanged+"replication uses listener %s too, and could fail with the new names: %s", listener.Name, risk)
				return nil, Change{}, left
			}
			changed = append(changed, listener.Entry)
			warnings = append(warnings, missing, paths.lostPolicy(ctx, listener.Port), paths.narrowSidecar(ctx, listener.Port))
		}
	}
	change.Entries = strings.Join(changed, ", ")
	for i, warning := range warnings {
		if warning != "" && slices.Index(warnings, warning) == i {
			change.Warnings += ". Warning: " + warning
		}
	}
	return plan, change, left
}

// missingServices describes the brokers' Services that are not visible, or returns "".
func missingServices(ctx context.Context, w *workload.Workload, state surroundings.Surroundings) string {
	var names []string
	for _, pod := range workload.Replicas(w.Root) {
		name := pod.Name + workload.BrokerServiceSuffix
		if _, known := state.Object(ctx, surroundings.Service, w.Object.Namespace, name); known != surroundings.Found {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	subject := "Service " + names[0] + " is"
	if len(names) > 1 {
		subject = fmt.Sprintf("Service %s and %d more are", names[0], len(names)-1)
	}
	return subject + " not in the manifests, and no client can reach a broker without its Service; apply the output of sluice companions --across-networks first, and pass it with --context-file"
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
