package companions

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/network/operatornet"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// policiesOf generates the Istio objects for a Kafka cluster. Its operator creates the Services, and a
// PodDisruptionBudget if the resource has one, but nothing for the mesh.
func policiesOf(ctx context.Context, resource *operators.Resource, object verdict.Object, inputs Inputs) (all Companions) {
	m := operator.Describe(ctx, surroundings.Object{Root: resource.Root}, object.Namespace, inputs)
	if m == nil {
		return all
	}
	done := map[operated.Component]bool{}
	for i := range resource.Parts {
		component, serves := map[catalogue.Role]operated.Component{catalogue.Broker: operated.Node, catalogue.ZooKeeper: operated.ZooKeeper}[resource.Parts[i].Role]
		if !serves || done[component] {
			continue
		}
		done[component] = true
		c := &operatedGenerator{Layout: m.Common(), model: m, component: component, inputs: inputs}
		c.process = resource.Describe(ctx, &resource.Parts[i], object.Namespace, inputs).Processes[0]
		found := c.companions(ctx)
		all.Missing, all.Left = append(all.Missing, found.Missing...), append(all.Left, found.Left...)
		all.Withheld = append(all.Withheld, found.Withheld...)
	}
	return all
}

// operatedGenerator generates the companions of a cluster's Kafka nodes or ZooKeeper servers.
type operatedGenerator struct {
	*operated.Layout
	model     operated.Model
	component operated.Component
	process   *workload.Process
	inputs    Inputs
	// services caches selectingServices.
	services []pods.SelectingService
}

// withClients adds the operator's own components to the clients.
type withClients struct {
	Inputs
	own []*links.Client
}

func (a withClients) Unwrap() surroundings.Surroundings { return a.Inputs }

func (a withClients) Clients() []*links.Client { return slices.Concat(a.own, a.Inputs.Clients()) }

// companions selects all nodes with one set of objects, so that a group added later is covered.
// Groups can have different templates, so an object is only generated if it suits all of them.
func (c *operatedGenerator) companions(ctx context.Context) (all Companions) {
	own, uncertainty := c.ownClients(ctx)
	var s *generator
	for i, g := range c.Of(c.component) {
		s = c.generatorFor(ctx, g, own)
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
	if s != nil {
		s.warnOfRunning(&all)
	}
	return all
}

// generatorFor returns a generator for one group, with the ports and Services of all groups.
func (c *operatedGenerator) generatorFor(ctx context.Context, g *operated.Group, own []*links.Client) *generator {
	object := c.Object
	object.Name += "-" + string(c.component)
	w := &workload.Workload{Object: object, Root: c.Resource.Root, Pod: g.Pod, Sidecar: mesh.FindSidecar(g.Pod), Processes: []*workload.Process{c.process}}
	// Super users with mesh identity administer the cluster through its client listeners.
	self := links.NewAsking(ctx, &links.End{Object: object}, strings.Join(operator.Config(w.Root).SuperUsers(), " "), c.inputs)
	s := &generator{workload: w, inputs: withClients{c.inputs, append(slices.Clone(own), self)}, labels: c.model.Selector(c.component)}
	s.administrators, s.operator = administratorsOf(c.inputs, object.Namespace), c.Terms.Product
	s.advertised = c.advertised
	s.findRunning(ctx)

	all := operated.AllPorts(c.model, c.component)
	ports := make([]pods.Port, len(all))
	unguarded, _ := c.model.Unguarded()
	for i := range all {
		port := &all[i]
		ports[i] = pods.Port{Number: port.Number, Listener: port.Listener, TLS: port.TLS == mesh.Yes}
		if c.component == operated.Node && slices.Contains(unguarded, port.Number) {
			if s.unguarded = append(s.unguarded, port.Number); port.Reserved {
				s.components = own
			}
		}
		if port.Declared == nil && !port.Reserved {
			s.scraped = append(s.scraped, port.Number)
		}
	}
	s.surface = pods.LookAt(ctx, w, c.inputs, ports)
	s.surface.Services = c.selectingServices(ctx, *w, ports)
	for i := range s.surface.Ports {
		port := &s.surface.Ports[i]
		modeled := &all[slices.IndexFunc(all, func(one operated.Port) bool { return one.Number == port.Number })]
		port.Nodes, port.Outside = modeled.Internal, cmp.Or(modeled.Exposure, port.Outside)
	}
	return s
}

// selectingServices returns the Services of all groups. A client of one reaches the others at their
// advertised addresses.
func (c *operatedGenerator) selectingServices(ctx context.Context, w workload.Workload, ports []pods.Port) []pods.SelectingService {
	if c.services != nil {
		return c.services
	}
	for _, g := range c.Of(c.component) {
		w.Pod = g.Pod
		for _, service := range pods.LookAt(ctx, &w, c.inputs, ports).Services {
			if !slices.ContainsFunc(c.services, func(known pods.SelectingService) bool { return known.Name == service.Name }) {
				c.services = append(c.services, service)
			}
		}
	}
	return c.services
}

// applies reports whether enough is known about a group to generate objects, and records an
// omission if not.
func (c *operatedGenerator) applies(ctx context.Context, s *generator, g *operated.Group) bool {
	if why := operatornet.Undecided(ctx, c.model, g, c.inputs); why != "" {
		s.omit(verdict.CompanionMeshUnknown, s.workload.Root, "mesh objects skipped: %s", why)
		return false
	}
	// The objects select all pods of the component, so one that no group accounts for must suit each group.
	owns := func(pod *runningPod) bool {
		own := c.groupOf(pod)
		return s.selects(pod) && (own == nil || own == g)
	}
	// Strimzi restarts ZooKeeper before the Kafka nodes that use it.
	isNode := func(pod *runningPod) bool {
		own := c.groupOf(pod)
		return pod.Owner.Namespace == s.namespace() && surroundings.HasLabels(pod.Labels, c.model.Selector(operated.Node)) &&
			(own == nil || operatornet.End(ctx, c.model, own, c.inputs).Proxy.Mode() != pod.Mode)
	}
	return s.inMesh(ctx) && !s.awaitsRestart(ctx, owns, isNode)
}

// groupOf returns the group that a running pod's labels assign it to, or nil. Its name does not: that
// depends on the operator's version and the node's roles.
func (c *operatedGenerator) groupOf(pod *runningPod) *operated.Group {
	adopted := c.model.Adopt(surroundings.Object{}, pod.proxy.Pod, pod.Owner.Namespace)
	if adopted == nil {
		return nil
	}
	groups := c.Of(adopted.Component)
	if at := slices.IndexFunc(groups, func(g *operated.Group) bool { return len(groups) == 1 || g.Pool == adopted.Pool }); at >= 0 {
		return groups[at]
	}
	return nil
}

// advertised returns the address that each broker of the cluster advertises on a port.
func (c *operatedGenerator) advertised(_ context.Context, port *pods.Port) (addresses []string) {
	for _, g := range c.Brokers() {
		replicas := operatornet.Replicas(c.model, g, nil)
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
// empty, it explains why the operator's ports are excluded from them.
func (c *operatedGenerator) policies(ctx context.Context, s *generator, uncertainty string) {
	if s.inRootNamespace(ctx) {
		return
	}
	if uncertainty != "" {
		s.withheld = c.model.OperatorPorts(c.component)
		s.omit(verdict.CompanionWithheld, s.workload.Root, "STRICT mTLS and AuthorizationPolicy skipped for %s: %s", operatornet.PortList(s.withheld), uncertainty)
	}
	s.peerAuthentication(ctx)
	s.access(ctx)
}

// ownClients returns the operator and its components as clients. uncertainty is empty if all
// clients of the operator's ports are known to use Istio mTLS.
func (c *operatedGenerator) ownClients(ctx context.Context) (all []*links.Client, uncertainty string) {
	m := c.model
	add := func(end *links.End, targets []operated.Target) {
		all = append(all, operatornet.Dialling(ctx, end, targets, c.inputs))
		if uncertainty == "" {
			uncertainty = c.withoutMTLS(ctx, end, targets)
		}
	}
	managed := false
	for _, client := range c.inputs.Clients() {
		manager := operator.ManagerIn(client.In, client.Object.Namespace)
		if manager == nil || !manager.Manages(c.Resource.Root, c.Object.Namespace) {
			continue
		}
		managed = true
		add(client.End, m.OperatorTargets(ctx, nil)) // so that the policies survive an upgrade
	}
	if !managed {
		uncertainty = c.Terms.Manager + ", which manages this resource, is not in the manifests; pass its Deployment and its Namespace with --context-file"
	}
	for _, g := range c.Groups {
		add(operatornet.End(ctx, m, g, c.inputs), m.Targets(g))
	}
	return all, uncertainty
}

// withoutMTLS returns the reason why a client might not use Istio mTLS on the operator's ports, or
// "".
func (c *operatedGenerator) withoutMTLS(ctx context.Context, from *links.End, targets []operated.Target) string {
	whole := surroundings.Whole(c.inputs, surroundings.Unknown)
	for _, to := range targets {
		if to.Group.Component != c.component || !slices.Contains(c.model.OperatorPorts(c.component), to.Port) {
			continue
		}
		if from.Object.Namespace == "" {
			return fmt.Sprintf("the namespace of %s is unknown", from.Object)
		}
		service, _ := topology.Resolve(ctx, whole, topology.Origin{Namespace: from.Object.Namespace, Pod: from.Pod}, to.Host).Service()
		server := operatornet.End(ctx, c.model, to.Group, c.inputs)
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
func (c *operatedGenerator) located(left Omission, g *operated.Group) Omission {
	if left.In.Root != nil && left.In.Document == nil {
		left.In, left.Near = surroundings.Object{}, nil
	}
	switch {
	case left.Near == nil || !left.Near.Source.Written:
		left.In, left.Near = surroundings.Object{}, c.Resource.Root
	case left.In.Root == nil && left.Near != c.Resource.Root && g.Source.Document != nil:
		left.In = g.Source
	}
	return left
}
