package companions

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/network/strimzinet"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// ofStrimzi generates the Istio objects for a Kafka resource. Strimzi creates the Services and the
// PodDisruptionBudget, but nothing for the mesh.
func ofStrimzi(ctx context.Context, resource *operators.Resource, object verdict.Object, inputs Inputs) (all Companions) {
	m := strimzi.Describe(ctx, surroundings.Object{Root: resource.Root}, object.Namespace, inputs)
	if m == nil {
		return all
	}
	for i := range resource.Parts {
		component, serves := map[catalogue.Role]strimzi.Component{catalogue.Broker: strimzi.Node, catalogue.ZooKeeper: strimzi.ZooKeeper}[resource.Parts[i].Role]
		if !serves {
			continue
		}
		c := &strimziGenerator{model: m, component: component, inputs: inputs}
		c.process = resource.Describe(ctx, &resource.Parts[i], object.Namespace, inputs).Processes[0]
		found := c.companions(ctx)
		all.Missing, all.Left = append(all.Missing, found.Missing...), append(all.Left, found.Left...)
		all.Withheld = append(all.Withheld, found.Withheld...)
	}
	return all
}

// strimziGenerator generates the companions of a cluster's Kafka nodes or ZooKeeper servers.
type strimziGenerator struct {
	model     *strimzi.Model
	component strimzi.Component
	process   *workload.Process
	inputs    Inputs
}

// withClients adds Strimzi's own components to the clients.
type withClients struct {
	Inputs
	own []*links.Client
}

func (a withClients) Unwrap() surroundings.Surroundings { return a.Inputs }

func (a withClients) Clients() []*links.Client { return slices.Concat(a.own, a.Inputs.Clients()) }

// companions selects all node pools with one set of objects, so that a pool added later is covered.
// Pools can have different templates, so an object is only generated if it suits all of them.
func (c *strimziGenerator) companions(ctx context.Context) (all Companions) {
	own, uncertainty := c.ownClients(ctx)
	for i, g := range c.model.Of(c.component) {
		s := c.generatorFor(ctx, g, own)
		if c.applies(ctx, s, g) {
			c.policies(ctx, s, uncertainty)
			s.services()
		}
		if i == 0 {
			all.Missing = s.Missing
		}
		if all.Withheld == nil {
			all.Withheld = s.Withheld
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

// generatorFor returns a generator for one group, with the ports and Services of all groups.
func (c *strimziGenerator) generatorFor(ctx context.Context, g *strimzi.Group, own []*links.Client) *generator {
	object := c.model.Object
	object.Name = topology.ServiceAccount(g.Pod)
	w := &workload.Workload{Object: object, Root: c.model.Resource.Root, Pod: g.Pod, Sidecar: mesh.FindSidecar(g.Pod), Processes: []*workload.Process{c.process}}
	// Super users with mesh identity administer the cluster through its client listeners.
	var superUsers []string
	for _, user := range w.Root.At("spec", "kafka", "authorization", "superUsers").Items() {
		superUsers = append(superUsers, user.Text())
	}
	self := links.NewAsking(ctx, &links.End{Object: object}, strings.Join(superUsers, " "), c.inputs)
	s := &generator{workload: w, inputs: withClients{c.inputs, append(slices.Clone(own), self)}, labels: c.model.Selector(c.component)}
	s.administrators = administratorsOf(c.inputs, object.Namespace)
	if c.component == strimzi.Node {
		s.unguarded, s.components = c.model.Unguarded(), own
	}
	s.running, s.advertised = s.runningPods(), c.advertised

	all := c.model.AllPorts(c.component)
	ports := make([]pods.Port, len(all))
	for i, port := range all {
		ports[i] = pods.Port{Number: port.Number, Listener: port.Listener, TLS: port.TLS}
	}
	s.surface = pods.LookAt(ctx, w, c.inputs, ports)
	if brokers := c.model.Brokers(); c.component == strimzi.Node && !g.Broker {
		// Clients bootstrap through Services that do not select controllers.
		broker := *w
		broker.Pod = brokers[0].Pod
		s.surface.Services = pods.LookAt(ctx, &broker, c.inputs, ports).Services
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

// applies reports whether enough is known about a group to generate objects, and records an
// omission if not.
func (c *strimziGenerator) applies(ctx context.Context, s *generator, g *strimzi.Group) bool {
	if server := strimzinet.Server(ctx, c.model, g, &links.End{Pod: g.Pod}, c.inputs); server.Unknown != "" {
		s.omit(verdict.CompanionMeshUnknown, s.workload.Root, "mesh objects skipped: %s", server.Unknown)
		return false
	}
	return s.inMesh(ctx) && !s.awaitsRestart(func(pod *links.Client) bool { return c.model.HasPod(g, pod.Object.Name) })
}

// advertised returns the address that each broker of the cluster advertises on a port.
func (c *strimziGenerator) advertised(_ context.Context, port *pods.Port) (addresses []string) {
	for _, g := range c.model.Brokers() {
		replicas := strimzinet.Replicas(c.model, g, nil)
		if replicas == nil {
			addresses = append(addresses, "") // the node IDs are unknown
		}
		for _, replica := range replicas {
			addresses = append(addresses, replica.Advertised[port.Number])
		}
	}
	return addresses
}

// policies generates the PeerAuthentication and the AuthorizationPolicy. If uncertainty is not
// empty, it explains why Strimzi's internal ports are excluded from them.
func (c *strimziGenerator) policies(ctx context.Context, s *generator, uncertainty string) {
	if s.inRootNamespace(ctx) {
		return
	}
	if uncertainty != "" {
		s.withheld = strimzi.OperatorPorts(c.component)
		s.omit(verdict.CompanionWithheld, s.workload.Root, "STRICT mTLS and AuthorizationPolicy skipped for %s: %s", strimzinet.PortList(s.withheld), uncertainty)
	}
	s.peerAuthentication(ctx)
	s.access(ctx)
}

// ownClients returns Strimzi's components and operators as clients. uncertainty is empty if all
// clients of the operator's ports are known to use Istio mTLS.
func (c *strimziGenerator) ownClients(ctx context.Context) (all []*links.Client, uncertainty string) {
	m := c.model
	add := func(end *links.End, targets []strimzi.Target) {
		all = append(all, strimzinet.Dialling(ctx, end, targets, c.inputs))
		if uncertainty == "" {
			uncertainty = c.withoutMTLS(ctx, end, targets)
		}
	}
	operated := false
	for _, client := range c.inputs.Clients() {
		operator := strimzi.ReadOperator(client.In, client.Object.Namespace)
		if operator == nil || !operator.Manages(m.Resource.Root, m.Object.Namespace) {
			continue
		}
		operated = true
		add(client.End, m.CurrentOperatorTargets()) // so that the policies survive an upgrade
	}
	if !operated {
		uncertainty = "the Cluster Operator that manages this resource is not in the manifests; pass its Deployment and its Namespace with --context-file"
	}
	for _, g := range m.Groups {
		add(strimzinet.End(ctx, m, g, c.inputs), m.Targets(g))
	}
	return all, uncertainty
}

// withoutMTLS returns the reason why a client might not use Istio mTLS on the operator's ports, or
// "".
func (c *strimziGenerator) withoutMTLS(ctx context.Context, from *links.End, targets []strimzi.Target) string {
	whole := surroundings.Whole(c.inputs, surroundings.Unknown)
	for _, to := range targets {
		if to.Group.Component != c.component || !slices.Contains(strimzi.OperatorPorts(c.component), to.Port) {
			continue
		}
		if from.Object.Namespace == "" {
			return fmt.Sprintf("the namespace of %s is unknown", from.Object)
		}
		service, _ := mesh.ResolveHost(ctx, whole, to.Host, from.Object.Namespace)
		server := strimzinet.End(ctx, c.model, to.Group, c.inputs)
		if from.Proxy.Mode() == mesh.AmbientMode {
			if hbone := mesh.HBONEOf(ctx, mesh.FindSidecar(server.Pod), server.Object.Namespace, whole); server.Proxy.Mode() != mesh.AmbientMode && hbone.Accepted != mesh.Yes {
				return fmt.Sprintf("%s is in ambient mode, and the nodes' sidecars may not accept HBONE: %s", from.Object, hbone.Reason)
			}
			continue
		}
		if from.Proxy.Mode() == mesh.SidecarMode && server.Proxy.Mode() == mesh.AmbientMode {
			return fmt.Sprintf("%s has a sidecar, which sends plaintext to ambient pods behind a headless Service", from.Object)
		}
		target := &links.Target{Service: service, Port: to.Port, Number: to.Port, Pods: []*links.End{server}}
		if sending := links.Sends(ctx, whole, from, target, server); sending.Wire != links.Mutual {
			return sending.Because
		}
	}
	return ""
}

// located points an omission at the manifests, since the model's own nodes have no position.
func (c *strimziGenerator) located(left Omission, g *strimzi.Group) Omission {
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
