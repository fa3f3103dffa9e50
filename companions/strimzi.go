package companions

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/strimzi"
	"github.com/sluice-dev/sluice/internal/strimzinet"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// ofStrimzi finds the Istio objects for a Kafka resource. Strimzi creates the Services and the
// PodDisruptionBudget, but nothing for the mesh.
func ofStrimzi(ctx context.Context, resource *operators.Resource, object verdict.Object, around Inputs) (all Companions) {
	m := strimzi.Describe(ctx, surroundings.Object{Root: resource.Root}, object.Namespace, around)
	if m == nil {
		return all
	}
	for i := range resource.Parts {
		component, serves := map[catalogue.Role]strimzi.Component{catalogue.Broker: strimzi.Node, catalogue.ZooKeeper: strimzi.ZooKeeper}[resource.Parts[i].Role]
		if !serves {
			continue
		}
		c := &strimziSearch{model: m, component: component, around: around}
		c.process = resource.Describe(ctx, &resource.Parts[i], object.Namespace, around).Processes[0]
		found := c.companions(ctx)
		all.Missing, all.Left = append(all.Missing, found.Missing...), append(all.Left, found.Left...)
	}
	return all
}

// strimziSearch is the search for the companions of a cluster's nodes, or of its ZooKeeper servers.
type strimziSearch struct {
	model     *strimzi.Model
	component strimzi.Component
	process   *workload.Process
	around    Inputs
}

// withClients adds Strimzi's own components to the clients.
type withClients struct {
	Inputs
	own []*links.Client
}

func (a withClients) Clients() []*links.Client { return slices.Concat(a.own, a.Inputs.Clients()) }

// companions selects all node pools with one set of objects, so that a pool that is added later is
// covered. Pools can have different templates: an object is only written if it is right for each.
func (c *strimziSearch) companions(ctx context.Context) (all Companions) {
	own, doubt := c.ownClients(ctx)
	for i, g := range c.model.Of(c.component) {
		s := c.search(ctx, g, own)
		if c.applies(ctx, s, g) {
			c.policies(ctx, s, doubt)
			s.services()
		}
		if i == 0 {
			all.Missing = s.Missing
		}
		all.Missing = slices.DeleteFunc(all.Missing, func(one Companion) bool {
			return !slices.ContainsFunc(s.Missing, func(other Companion) bool { return reflect.DeepEqual(one.manifest, other.manifest) })
		})
		for _, left := range s.Left {
			if !slices.ContainsFunc(all.Left, func(known Omission) bool { return known.Message == left.Message }) {
				all.Left = append(all.Left, c.located(left, g))
			}
		}
	}
	return all
}

// search prepares the general search for one group, with the ports and Services of all groups.
func (c *strimziSearch) search(ctx context.Context, g *strimzi.Group, own []*links.Client) *search {
	object := c.model.Object
	object.Name = g.Pod.At("spec", "serviceAccountName").Text()
	w := &workload.Workload{Object: object, Root: c.model.Resource.Root, Pod: g.Pod, Sidecar: mesh.FindSidecar(g.Pod), Processes: []*workload.Process{c.process}}
	// Super users with mesh identity administer the cluster through its client listeners.
	var superUsers []string
	for _, user := range w.Root.At("spec", "kafka", "authorization", "superUsers").Items() {
		superUsers = append(superUsers, user.Text())
	}
	self := links.NewAsking(ctx, &links.End{Object: object}, strings.Join(superUsers, " "), c.around)
	s := &search{workload: w, around: withClients{c.around, append(slices.Clone(own), self)}, labels: c.model.Selector(c.component)}

	all := c.model.AllPorts(c.component)
	ports := make([]pods.Port, len(all))
	for i, port := range all {
		ports[i] = pods.Port{Number: port.Number, Listener: port.Listener, TLS: port.TLS}
	}
	s.surface = pods.LookAt(ctx, w, c.around, ports)
	if brokers := c.model.Brokers(); c.component == strimzi.Node && !g.Broker {
		// Clients bootstrap through Services that do not select controllers.
		broker := *w
		broker.Pod = brokers[0].Pod
		s.surface.Services = pods.LookAt(ctx, &broker, c.around, ports).Services
	}
	for i := range s.surface.Ports {
		port := &s.surface.Ports[i]
		declared := all[slices.IndexFunc(all, func(one strimzi.Port) bool { return one.Number == port.Number })].Declared
		if port.Nodes = declared == nil; declared != nil && declared.Exposure() != "" {
			port.Outside = declared.Exposure()
		}
	}
	return s
}

// applies reports whether enough is known of a group to write objects for it, and says why not.
func (c *strimziSearch) applies(ctx context.Context, s *search, g *strimzi.Group) bool {
	if server := strimzinet.Server(ctx, c.model, g, &links.End{Pod: g.Pod}, c.around); server.Unknown != "" {
		s.leave(verdict.CompanionMeshUnknown, s.workload.Root, "nothing is written for the mesh: %s", server.Unknown)
		return false
	}
	return s.inMesh(ctx)
}

// policies writes the PeerAuthentication and the AuthorizationPolicy. doubt says why Strimzi's own
// ports are withheld from them, and is empty if they are not.
func (c *strimziSearch) policies(ctx context.Context, s *search, doubt string) {
	if s.inRootNamespace(ctx) {
		return
	}
	if doubt != "" {
		s.withheld = strimzi.OperatorPorts(c.component)
		s.leave(verdict.CompanionWithheld, s.workload.Root, "neither STRICT nor an AuthorizationPolicy is written for %s: %s", strimzinet.PortList(s.withheld), doubt)
	}
	s.peerAuthentication(ctx)
	s.access(ctx)
}

// ownClients returns Strimzi's components and operators as clients. doubt is empty if all that use the
// operator's ports are known to arrive with the mesh's mTLS.
func (c *strimziSearch) ownClients(ctx context.Context) (all []*links.Client, doubt string) {
	m := c.model
	add := func(end *links.End, targets []strimzi.Target) {
		all = append(all, strimzinet.Dialling(ctx, end, targets, c.around))
		if doubt == "" {
			doubt = c.withoutMTLS(ctx, end, targets)
		}
	}
	operated := false
	for _, client := range c.around.Clients() {
		operator := strimzi.ReadOperator(client.In, client.Object.Namespace)
		if operator == nil || !operator.Manages(m.Resource.Root, m.Object.Namespace) {
			continue
		}
		operated = true
		add(client.End, m.CurrentOperatorTargets()) // so that the policies survive an upgrade
	}
	if !operated {
		doubt = "the Cluster Operator that manages this resource is not among the files; pass its Deployment and its Namespace with --context"
	}
	for _, g := range m.Groups {
		add(strimzinet.End(ctx, m, g, c.around), m.Targets(g))
	}
	return all, doubt
}

// withoutMTLS says why a client may not use the mesh's mTLS on the operator's ports, or returns "".
func (c *strimziSearch) withoutMTLS(ctx context.Context, from *links.End, targets []strimzi.Target) string {
	whole := surroundings.Whole(c.around, surroundings.Unknown)
	for _, to := range targets {
		if to.Group.Component != c.component || !slices.Contains(strimzi.OperatorPorts(c.component), to.Port) {
			continue
		}
		if from.Object.Namespace == "" {
			return fmt.Sprintf("the namespace of %s is not known", from.Object)
		}
		service, _ := mesh.ResolveHost(ctx, whole, to.Host, from.Object.Namespace)
		server := strimzinet.End(ctx, c.model, to.Group, c.around)
		target := &links.Target{Service: service, Port: to.Port, Number: to.Port, Pods: []*links.End{server}}
		if sending := links.Sends(ctx, whole, from, target, server); sending.Wire != links.Mutual {
			return sending.Because
		}
	}
	return ""
}

// located points a message at the manifests, where the model's own nodes are not written.
func (c *strimziSearch) located(left Omission, g *strimzi.Group) Omission {
	if left.In.Root != nil && left.In.Document == nil {
		left.In, left.Near = surroundings.Object{}, nil
	}
	switch {
	case left.Near == nil || !left.Near.Source.Written:
		left.In, left.Near = surroundings.Object{}, c.model.Resource.Root
	case left.In.Root == nil && left.Near != c.model.Resource.Root && g.Source.Document != nil:
		left.In = g.Source
	}
	return left
}
