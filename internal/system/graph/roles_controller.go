package graph

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/clientconfig"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// controllerLink is the Roles controller's connection to one Kafka cluster. It needs only one of the
// addresses, because it tries them all.
type controllerLink struct {
	from      *Member
	security  links.Security
	addresses []links.Address
	// others are the addresses that its config may name instead, if that cannot be read.
	others []links.Address
	// unsure is true if it may not manage this cluster at all.
	unsure bool
}

// addControllers makes the members that run the Roles controller clients of their Kafka clusters. Their
// config usually has no address.
func (n *Network) addControllers(ctx context.Context) {
	for _, member := range n.Members {
		if member.server == nil || member.superseded() {
			continue
		}
		text, runs := rolesconfig.FileOf(ctx, n.pipeline.State(), member.Pod, member.Object.Namespace)
		if !runs {
			continue
		}
		n.hasController = true
		config, _ := rolesconfig.Read(text)
		if config == nil {
			n.controllerLinks = append(n.controllerLinks, n.assumedLinks(ctx, member)...)
			continue
		}
		for _, cluster := range config.Clusters {
			link := controllerLink{from: member, security: securityOf(member, &cluster)}
			if link.addresses = n.bootstrapAddresses(ctx, member, &cluster); cluster.Bootstrap == "" {
				link.addresses, _ = n.brokerAddresses(ctx, cluster.Namespace, config.IdentityPorts)
			}
			n.controllerLinks = append(n.controllerLinks, link)
		}
	}
	for i := range n.controllerLinks {
		n.dialBest(ctx, &n.controllerLinks[i])
	}
}

// securityOf returns the security protocol with which a controller connects. Its properties are in a Secret.
func securityOf(controller *Member, cluster *rolesconfig.Cluster) links.Security {
	security := links.Security{In: controller.In}
	if cluster.CommandConfig == "" {
		security.TLS, security.SASL = mesh.No, mesh.No
	}
	if cluster.TokenFile != "" {
		security.SASL, security.Mechanism = mesh.Yes, "OAUTHBEARER"
	}
	return security
}

// dialBest gives the controller the address that is most likely to work, so that a closed port
// alongside an open one is not reported.
func (n *Network) dialBest(ctx context.Context, link *controllerLink) {
	var best *links.Address
	var answer mesh.Answer
	client, all := link.from.client, slices.Concat(link.addresses, link.others)
	for i, to := range all {
		client.SetUsage(to, links.Usage{Protocol: links.Kafka, Security: link.security})
		if one := n.follow(ctx, n.tracer, link.from, to); !link.unsure && (best == nil || links.Compare(one.Answer, answer) > 0) {
			best, answer = &all[i], one.Answer
		}
	}
	if best != nil {
		client.Dials = append(slices.DeleteFunc(client.Dials, func(to links.Address) bool { return slices.Contains(all, to) }), *best)
	}
}

// bootstrapAddresses returns the addresses of a cluster that lead to visible brokers, or that are certain to
// fail although its namespace has some. The others may belong to a cluster that is not deployed yet.
func (n *Network) bootstrapAddresses(ctx context.Context, from *Member, cluster *rolesconfig.Cluster) (all []links.Address) {
	deployed := slices.ContainsFunc(n.servers, func(server *links.Server) bool { return server.Broker && server.Object.Namespace == cluster.Namespace })
	parsed, _ := clientconfig.Parse(cluster.Bootstrap, clientconfig.KafkaPort)
	for _, to := range parsed {
		from.client.SetUsage(links.Address(to), links.Usage{Protocol: links.Kafka, Security: securityOf(from, cluster)})
		if c := n.follow(ctx, n.tracer, from, links.Address(to)); c.Server != nil && len(c.Server.Ports) > 0 || deployed && c.Answer == mesh.No {
			all = append(all, links.Address(to))
		}
	}
	return all
}

// brokerAddresses returns the Service ports at which the brokers of a namespace accept clients: those
// for the given pod ports, and the others. Headless Services come last.
func (n *Network) brokerAddresses(ctx context.Context, namespace string, ports []int) (matching, others []links.Address) {
	services, _ := n.state.Objects(ctx, surroundings.Service, namespace)
	for _, headless := range []bool{false, true} {
		for _, service := range services {
			for _, port := range service.Root.At("spec", "ports").Items() {
				target := n.brokerPort(service, namespace, port)
				if target == 0 || surroundings.Headless(service) != headless {
					continue
				}
				number, _ := port.Get("port").Int()
				to := links.Address{Host: service.Root.At("metadata", "name").Text() + "." + namespace + ".svc", Port: int(number)}
				if headless {
					to.Port = target
				}
				if slices.Contains(ports, target) {
					matching = append(matching, to)
				} else {
					others = append(others, to)
				}
			}
		}
	}
	return matching, others
}

// brokerPort returns the port of the listener behind a Service port, or 0 if no broker accepts clients there.
func (n *Network) brokerPort(service surroundings.Object, namespace string, port *document.Node) int {
	for _, server := range n.servers {
		if !server.Broker || server.Object.Namespace != namespace || !surroundings.Serves(service, server.Pod.At("metadata", "labels")) {
			continue
		}
		target := workload.TargetPort(server.Pod, port)
		if slices.ContainsFunc(server.Ports, func(p links.ListeningPort) bool {
			return p.Number == target && p.Name != "" && !p.Quorum && !p.Reserved
		}) {
			return target
		}
	}
	return 0
}

// assumedLinks returns the links of a controller whose config file is not visible. from is nil if
// its pods are not visible either.
func (n *Network) assumedLinks(ctx context.Context, from *Member) (all []controllerLink) {
	described := func(kind surroundings.Kind, namespace, name string) bool {
		_, known := n.state.Object(ctx, kind, namespace, name)
		return from != nil || known == surroundings.Found
	}
	unsure, seen := n.pipeline.Settings().Roles.Controller == "", map[string]bool{}
	for _, server := range n.servers {
		namespace := server.Object.Namespace
		// Without settings, only brokers with mesh identity are likely to be managed.
		if !server.Broker || seen[namespace] || unsure && !requestsIdentity(server) {
			continue
		}
		seen[namespace] = true
		home, name, ok := n.pipeline.ControllerAccount(namespace, described)
		if !ok {
			continue
		}
		link := controllerLink{from: from, unsure: unsure}
		if from == nil {
			link.from = n.controllerStandIn(ctx, home, name)
		}
		if link.addresses, link.others = n.brokerAddresses(ctx, namespace, n.pipeline.Settings().Identity.Ports); len(link.addresses) == 0 {
			link.addresses, link.others = link.others, nil
		}
		all = append(all, link)
	}
	return all
}

func requestsIdentity(server *links.Server) bool {
	return slices.ContainsFunc(server.Ports, func(port links.ListeningPort) bool { return port.MeshIdentity }) ||
		broker.ReadIdentityRequest(server.Pod.At("metadata", "annotations"), surroundings.Namespace{}, "").Enforced()
}

// controllerStandIn returns the controller's pod as the chart creates it without rbacSync.podLabels.
func (n *Network) controllerStandIn(ctx context.Context, namespace, name string) *Member {
	labels := document.View(textField("app.kubernetes.io/name", clientconfig.ControllerApp), textField("app.kubernetes.io/part-of", "sluice"),
		textField("app.kubernetes.io/instance", strings.TrimSuffix(name, clientconfig.ControllerSuffix)), textField(mesh.InjectLabel, "true"))
	pod := document.View(textField("apiVersion", "v1"), textField("kind", "Pod"), document.View(textField("name", name), labels.As("labels")).As("metadata"),
		document.View(textField("serviceAccountName", name)).As("spec"))
	end := links.NewEnd(ctx, surroundings.Object{Root: pod}, namespace, n.state)
	end.Object = verdict.Object{APIVersion: "apps/v1", Kind: "Deployment", Namespace: namespace, Name: name}
	if end.Proxy.Mode() != mesh.AmbientMode {
		end.Proxy = mesh.Membership{Answer: mesh.Yes} // it does not work without a sidecar
	}
	return &Member{End: end, client: links.NewAsking(ctx, end, "", n.state)}
}

// runsController reports whether addBlockedControllers covers a member's connections.
func (n *Network) runsController(member *Member) bool {
	return slices.ContainsFunc(n.controllerLinks, func(link controllerLink) bool { return link.from == member })
}

// addBlockedControllers reports the Kafka clusters that the Roles controller cannot reach. It is rarely
// in the same manifests as the policy that blocks it, so it need not be under review.
func (n *Network) addBlockedControllers(ctx context.Context, all *blockedCollector) {
	list := n.controllerLinks
	if !n.hasController {
		list = n.assumedLinks(ctx, nil)
	}
	for i := range list {
		found := n.blockedController(ctx, &list[i])
		if found == nil {
			continue
		}
		hop, homes := found.Hop(), []verdict.Object{list[i].from.Object}
		if server := found.Server; server != nil {
			homes = append(homes, nameIn(hop.In, server.Object.Namespace), server.Object, nameIn(server.In, server.Object.Namespace))
		}
		if at := slices.IndexFunc(homes, func(home verdict.Object) bool { return n.reviewed[home] }); at >= 0 {
			found.Name, found.Kind = homes[at], clientconfig.ControllerClient
			all.add(found, hop)
		}
	}
}

// blockedController returns the failure of a link, or nil if one of its addresses may work.
func (n *Network) blockedController(ctx context.Context, link *controllerLink) *objects.Connection {
	tracer, found := n.failures, &objects.Connection{}
	if found.Connection = n.allFail(ctx, tracer, link.from, link.addresses); found.Connection == nil && n.extent == Part {
		tracer, found.DependsOn = n.whole, objects.OnPolicies
		found.Connection = n.allFail(ctx, tracer, link.from, link.addresses)
	}
	if found.Connection == nil {
		return nil
	}
	code := found.Hop().Code
	if !n.hasController && !slices.Contains(byPolicy, code) {
		return nil // any other failure may be the stand-in's own
	}
	certain := !link.unsure && (len(link.others) == 0 || n.allFail(ctx, tracer, link.from, link.others) != nil)
	if certain && !n.hasController && code == verdict.LinkNetworkPolicy {
		// An end without a pod has any labels.
		anyLabels := &Member{End: &links.End{Object: link.from.Object, Proxy: link.from.Proxy}}
		certain = n.allFail(ctx, tracer, anyLabels, link.addresses) != nil
	}
	if !certain {
		found.DependsOn = clientconfig.OnController
	}
	return found
}

// allFail returns the connection to the first address if those to all of them fail, and otherwise nil.
func (n *Network) allFail(ctx context.Context, tracer *links.Tracer, from *Member, addresses []links.Address) (first *links.Connection) {
	fails := func(c *links.Connection) bool {
		return c != nil && objects.Ending(c) != nil && reportableHop(from, c) != nil
	}
	for _, to := range addresses {
		one := n.follow(ctx, tracer, from, to)
		if !fails(one) {
			if one = one.Next; !fails(one) {
				return nil
			}
		}
		first = cmp.Or(first, one)
	}
	return first
}
