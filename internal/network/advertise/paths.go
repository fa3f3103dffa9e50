package advertise

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/network/multicluster"
	"github.com/sluice-dev/sluice/internal/network/proxyconfig"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// paths compares how proxies treat the brokers' old and new names.
type paths struct {
	workload *workload.Workload
	// state counts objects that are not visible as absent.
	state surroundings.Surroundings
	// headless is the Service of the old names, and services are the new ones.
	headless mesh.Host
	services []mesh.Host
	broker   *links.End
}

// withSidecar is assumed for every pod: without a sidecar, Istio config cannot hide a name.
var withSidecar = mesh.Membership{Answer: mesh.Yes, Ambient: mesh.No}

func newPaths(ctx context.Context, w *workload.Workload, state surroundings.Surroundings) *paths {
	host := func(name string) mesh.Host {
		service, known := state.Object(ctx, surroundings.Service, w.Object.Namespace, name)
		if known != surroundings.Found {
			service.Root = document.View(document.NewString("v1").WithKey("apiVersion"), document.NewString("Service").WithKey("kind"))
		}
		return mesh.Host{Service: service, Namespace: w.Object.Namespace, Name: name}
	}
	p := &paths{
		workload: w, state: surroundings.Whole(state, surroundings.Unknown), headless: host(w.Root.At("spec", "serviceName").Text()),
		broker: &links.End{Object: w.Object, Pod: w.Pod, Proxy: withSidecar},
	}
	for _, pod := range workload.Replicas(w.Root) {
		p.services = append(p.services, host(pod.Name+workload.BrokerServiceSuffix))
	}
	return p
}

func (p *paths) sends(ctx context.Context, from *links.End, to mesh.Host, port int) links.OutboundDecision {
	return links.Sends(ctx, p.state, from, &links.Target{Service: to, Port: port, Number: port, Pods: []*links.End{p.broker}}, p.broker)
}

// replicationRisk returns why a broker may not reach another under its new name, or "".
func (p *paths) replicationRisk(ctx context.Context, listener workload.NetworkListener) string {
	if !listener.InterBroker {
		return ""
	}
	if doubt := p.unreadable(ctx); doubt != "" {
		return doubt
	}
	senders, doubt := p.senders(ctx)
	for _, from := range senders {
		before := p.sends(ctx, from, p.headless, listener.Port)
		for _, service := range p.services {
			if risk := p.worse(ctx, &before, p.sends(ctx, from, service, listener.Port), listener.Port); risk != "" {
				return risk
			}
		}
	}
	return doubt
}

// worse returns why a connection may fail, or lose its identity, after the change, or "".
func (p *paths) worse(ctx context.Context, before *links.OutboundDecision, after links.OutboundDecision, port int) string {
	switch {
	case after.Blocked, after.Wire == links.Unseen, after.Passed && after.Because != before.Because:
		return after.Because
	case after.Wire != links.Mutual && after.Wire != before.Wire:
		return fmt.Sprintf("the brokers would send %s (%s)", after.Wire, after.Because)
	case after.Wire == before.Wire:
		return ""
	}
	if taken := links.Takes(ctx, p.state, after.Wire, p.broker, port, mesh.No); taken.Answer != mesh.Yes {
		return fmt.Sprintf("the brokers would send Istio mTLS, which the port may not accept (%s)", taken.Because)
	}
	return ""
}

// unreadable describes Istio config that may apply to the brokers but cannot be read, or returns "".
func (p *paths) unreadable(ctx context.Context) string {
	for _, kind := range []surroundings.Kind{surroundings.Sidecar, surroundings.DestinationRule} {
		for _, namespace := range []string{p.headless.Namespace, p.state.Mesh(ctx).RootNamespace} {
			for _, gap := range surroundings.Gaps(ctx, p.state, kind, namespace) {
				if !gap.Partial {
					return gap.Message
				}
			}
		}
	}
	return ""
}

// senders returns one broker for each set of Sidecar resources that apply. doubt names Sidecars that
// compete for a broker.
func (p *paths) senders(ctx context.Context) (senders []*links.End, doubt string) {
	seen := map[string]bool{}
	for _, pod := range workload.Replicas(p.workload.Root) {
		sidecars := p.sidecarsOf(ctx, pod.Labels)
		names := make([]string, len(sidecars))
		for i, sidecar := range sidecars {
			names[i] = nameOf(sidecar)
			if !document.Equal(sidecar.Root.Get("spec"), sidecars[0].Root.Get("spec")) {
				doubt = fmt.Sprintf("Sidecars %s and %s both apply to %s; remove one", nameOf(sidecars[0]), nameOf(sidecar), pod.Name)
			}
		}
		if key := strings.Join(names, " "); !seen[key] {
			from := *p.broker
			from.Pod = withLabels(from.Pod, pod.Labels)
			seen[key], senders = true, append(senders, &from)
		}
	}
	return senders, doubt
}

// sidecarsOf returns the Sidecar resources with the highest precedence for a broker.
func (p *paths) sidecarsOf(ctx context.Context, labels *document.Node) []surroundings.Object {
	own, _ := p.state.Objects(ctx, surroundings.Sidecar, p.headless.Namespace)
	root, _ := p.state.Objects(ctx, surroundings.Sidecar, p.state.Mesh(ctx).RootNamespace)
	return proxyconfig.CompetingSidecars(own, root, labels)
}

// lostPolicy describes a traffic policy of the old names that a new one lacks, or returns "".
func (p *paths) lostPolicy(ctx context.Context, port int) string {
	ruleOf := func(to mesh.Host) mesh.ClientTLS {
		rule, _ := mesh.TLSOf(ctx, p.state, mesh.Outbound{Namespace: to.Namespace, Labels: p.workload.Pod.At("metadata", "labels"), Service: to, Port: port})
		return rule
	}
	before := ruleOf(p.headless)
	if before.Policy == nil {
		return ""
	}
	for _, service := range p.services {
		same := document.Equal(before.Policy, ruleOf(service).Policy)
		if !same && (!multicluster.OnlyMTLS(before.Policy) || p.sends(ctx, p.broker, service, port).Wire != links.Mutual) {
			return fmt.Sprintf("the traffic policy of DestinationRule %s does not apply to Service %s; see the output of sluice companions --across-networks", nameOf(before.Rule), service.Name)
		}
	}
	return ""
}

// narrowSidecar describes a Sidecar resource whose pods see the old names but not the new, or returns "".
func (p *paths) narrowSidecar(ctx context.Context, port int) string {
	for _, namespace := range p.state.NamespacesWith(surroundings.Sidecar, "") {
		sidecars, _ := p.state.Objects(ctx, surroundings.Sidecar, namespace)
		for _, sidecar := range sidecars {
			from := &links.End{Object: verdict.Object{Namespace: namespace}, Proxy: withSidecar, Pod: withLabels(nil, sidecar.Root.At("spec", "workloadSelector", "labels"))}
			if p.sends(ctx, from, p.headless, port).Passed {
				continue
			}
			for _, service := range p.services {
				if after := p.sends(ctx, from, service, port); after.Passed && after.In.Root == sidecar.Root {
					return after.Because + "; add the new names to its egress.hosts before the brokers restart"
				}
			}
		}
	}
	return ""
}

// withLabels returns a view of a pod with other labels.
func withLabels(pod, labels *document.Node) *document.Node {
	replace := func(parent, field *document.Node) *document.Node {
		others := slices.DeleteFunc(slices.Clone(parent.Entries()), func(other *document.Node) bool { return other.Key == field.Key })
		return document.View(append(others, field)...)
	}
	return replace(pod, replace(pod.Get("metadata"), document.View(labels.Entries()...).WithKey("labels")).WithKey("metadata"))
}

func nameOf(object surroundings.Object) string { return workload.Identify(object.Root).Name }
