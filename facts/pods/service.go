package pods

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// serviceTable holds the facts about a Service.
var serviceTable = []facts.Row{
	facts.Text("subject", []string{string(facts.Service)},
		"the subject name (constant)",
		func(*service) any { return string(facts.Service) }, (*service).root),
	facts.Text("service", nil,
		"the name of the Service",
		(*service).serviceName, (*service).root),
	facts.Text("in_mesh", []string{"yes", "no", "unknown"},
		"whether the pods that it selects have a sidecar",
		(*service).inMesh, (*service).root),
	facts.MeshMode("the pods that it selects", func(s *service) mesh.Mode { return s.membership.Mode() }, (*service).root),
	facts.Boolean("headless",
		"whether it is headless",
		func(s *service) any { return surroundings.Headless(s.Object) }, (*service).headlessPlace),
	facts.Boolean("names_one_peer",
		"whether it selects one member of a quorum of two or more, which the others address by the Service's name",
		func(s *service) any { return s.isMemberService(s.Object) }, (*service).root),
	facts.Boolean("names_peers",
		"whether the members of a quorum of two or more address each other by pod DNS names under this Service",
		(*service).namesPeers, (*service).root),
	facts.Boolean("publishes_not_ready",
		"whether it sets publishNotReadyAddresses",
		func(s *service) any { return s.Home.Root.At("spec", "publishNotReadyAddresses").IsTrue() }, (*service).publishesNotReadyPlace),
	facts.Text("readiness", []string{"always", "probed", "needs-quorum"},
		"the readiness probe of the quorum members: always if there is none, needs-quorum if it cannot succeed without a quorum, probed otherwise",
		(*service).readiness, (*service).root),
	facts.Text("mtls", []string{"strict", "permissive", "disable", "unknown"},
		"the PeerAuthentication mode on its Kafka and ZooKeeper ports; strict if any of them is STRICT",
		(*service).mtls, (*service).root),
	facts.Text("client_tls", clientTLSValues,
		"the DestinationRule TLS mode for those ports, or for all ports if it has none of them"+clientTLSMeaning,
		(*service).clientTLS, (*service).headlessPlace),
	facts.Number("connection_limit",
		"the DestinationRule's maxConnections for its Kafka and ZooKeeper ports; 0 if there is no limit",
		(*service).connectionLimit, (*service).connectionLimitPlace),
	facts.Boolean("clients_refused",
		"whether clients send plaintext to a port that requires mTLS, because of plain_by and because no known DestinationRule overrides it",
		func(s *service) any { return s.refusedPort() != nil }, (*service).refusedPlace),
	facts.Text("plain_by", nil,
		"why clients send plaintext unless a DestinationRule overrides it: \"PeerAuthentication NAME\" for a namespace-wide or mesh-wide DISABLE policy, or \"enableAutoMtls: false\"; empty if they use mTLS",
		(*service).plainBy, (*service).plainPlace),
	facts.Text("some_without_sidecar", facts.Answers,
		"whether one of the pods that it selects"+someWithoutSidecarMeaning,
		(*service).someWithoutSidecar, (*service).headlessPlace),
	facts.Boolean("lacks_destination_rule",
		"whether a DestinationRule that enables mTLS for the Service"+missingSuffix,
		func(s *service) any { return s.missingRule() != nil }, (*service).lacksRulePlace),
}

// service is a Service and the pod that it selects.
type service struct {
	*pod
	facts.Home
}

func (s *service) Named() facts.Subject { return facts.Service }
func (s *service) Called() string       { return s.Name.String() }
func (s *service) Within() facts.Home   { return s.Home }

func (s *service) root() facts.Place          { return facts.At(s.Home.Root) }
func (s *service) serviceName() any           { return s.Name.Name }
func (s *service) inMesh() any                { return string(s.membership.Answer) }
func (s *service) headlessPlace() facts.Place { return facts.Nearest(s.Home.Root, "spec", "clusterIP") }

// namesPeers checks the member hostnames in the config or, if those are unknown, the StatefulSet's
// serviceName.
func (s *service) namesPeers() any {
	if replicas, ok := s.pod.Root.At("spec", "replicas").Int(); ok && replicas < 2 {
		return false
	}
	for _, process := range s.processes {
		members, known := process.members()
		if known && slices.ContainsFunc(members, func(member server) bool { return s.isPodHostname(member.host) }) {
			return len(members) > 1
		}
		if !known && (process.Controller || process.Role == catalogue.ZooKeeper) && s.pod.Root.At("spec", "serviceName").Text() == s.Name.Name {
			return true
		}
	}
	return false
}

// isMemberService reports whether a Service with a cluster IP is the address of one quorum member.
func (p *pod) isMemberService(service surroundings.Object) bool {
	if surroundings.Headless(service) || !workload.ServesOne(service, p.Object, p.Pod.At("metadata", "labels")) {
		return false
	}
	name := service.Root.At("metadata", "name").Text()
	return slices.ContainsFunc(p.processes, func(one *process) bool {
		members, _ := one.members()
		return len(members) > 1 && slices.ContainsFunc(members, func(member server) bool { return member.host == name || strings.HasPrefix(member.host, name+".") })
	})
}

// addMemberServices appends the Services of single quorum members that do not publish unready
// addresses. They select no pod template, so addServices does not find them.
func (p *pod) addMemberServices(all []facts.Instance) []facts.Instance {
	for _, object := range p.neighbors {
		if !object.Root.At("spec", "publishNotReadyAddresses").IsTrue() && !surroundings.Serves(object, p.Pod.At("metadata", "labels")) && p.isMemberService(object) {
			all = append(all, &service{p, facts.HomeOf(object, p.Object.Namespace)})
		}
	}
	return all
}

// isPodHostname reports whether host is a pod DNS name under the Service.
func (s *service) isPodHostname(host string) bool {
	_, rest, ok := strings.Cut(host, ".")
	first, _, _ := strings.Cut(rest, ".")
	return ok && first == s.Name.Name
}

func (s *service) publishesNotReadyPlace() facts.Place {
	return facts.Nearest(s.Home.Root, "spec", "publishNotReadyAddresses")
}

// readiness classifies the readiness probes of the quorum members.
func (s *service) readiness() any {
	answer := "always"
	for _, process := range s.processes {
		if process.Container.Get("readinessProbe") == nil || !process.inQuorum() {
			continue
		}
		if process.readyNeedsQuorum() == true {
			return "needs-quorum"
		}
		answer = "probed"
	}
	return answer
}

func (s *service) mtls() any {
	answer := ""
	for _, port := range s.serverPorts() {
		switch mode := s.mtlsOf(s.target(port)); {
		case mode == "strict", answer == "":
			answer = mode
		case answer != "strict" && mode != answer:
			answer = "unknown"
		}
	}
	if answer == "" {
		return "unknown"
	}
	return answer
}

// clientTLS returns the weakest TLS mode among the Service's ports.
func (s *service) clientTLS() any {
	answers := map[string]bool{}
	ports := s.serverPorts()
	if len(ports) == 0 {
		ports = s.ports()
	}
	for _, port := range ports {
		mode, _ := s.clientMode(s, port)
		answers[mode] = true
	}
	for _, answer := range []string{"disable", "none", "later", "other", "istio-mutual"} {
		if answers[answer] {
			return answer
		}
	}
	return "unknown"
}

// limit returns the lowest maxConnections on the Kafka and ZooKeeper ports and its DestinationRule,
// or nil if there is no limit.
func (s *service) limit() (lowest *document.Node, rule surroundings.Object) {
	for _, port := range s.serverPorts() {
		_, tls := s.clientMode(s, port)
		limit := tls.Settings.At("connectionPool", "tcp", "maxConnections")
		number, limited := limit.Int()
		if before, _ := lowest.Int(); limited && number > 0 && (lowest == nil || number < before) {
			lowest, rule = limit, tls.Rule
		}
	}
	return lowest, rule
}

func (s *service) connectionLimit() any {
	limit, _ := s.limit()
	number, _ := limit.Int()
	return int(number)
}

func (s *service) connectionLimitPlace() facts.Place {
	limit, rule := s.limit()
	if limit == nil {
		return s.root()
	}
	in := facts.HomeOf(rule, "")
	return facts.Place{Node: limit, In: &in}
}

// plainBy returns the setting that makes clients send plaintext. Clients ignore policies with a
// selector.
func (s *service) plainBy() any {
	by, known := s.plain()
	switch {
	case known != surroundings.Found:
		return ""
	case by.Policy.Root == nil:
		return "enableAutoMtls: false"
	default:
		return "PeerAuthentication " + by.Policy.Root.At("metadata", "name").Text()
	}
}

func (s *service) plainPlace() facts.Place {
	by, _ := s.plain()
	if by.Node == nil {
		return s.root()
	}
	in := facts.HomeOf(by.Policy, "")
	return facts.Place{Node: by.Node, In: &in}
}

// refusedPort returns the first port on which the pods reject the clients' plaintext, or nil.
func (s *service) refusedPort() *document.Node {
	for _, port := range s.ports() {
		if s.refuses(port) {
			return port
		}
	}
	return nil
}

func (s *service) refuses(port *document.Node) bool {
	if s.mtlsOf(s.target(port)) != "strict" {
		return false
	}
	mode, tls := s.clientMode(s, port)
	return (mode == "none" || mode == "unknown" && tls.Rule.Root == nil) && s.plainBy() != ""
}

func (s *service) refusedPlace() facts.Place {
	if port := s.refusedPort(); port != nil {
		return facts.Nearest(port, "port")
	}
	return s.root()
}

// closedPort returns the first pod port, other than a known endpoint, that clients could no longer
// reach if they used mesh mTLS. It returns 0 if there is none.
func (s *service) closedPort() int {
	_, plain := s.plain()
	for _, port := range s.ports() {
		target := s.target(port)
		_, intercepted := s.intercepted(target)
		if s.endpointAt(target) == nil && (intercepted && s.peerMode(target) == "disable" || !intercepted && plain != surroundings.Absent) {
			return target
		}
	}
	return 0
}

func (s *service) ports() []*document.Node { return s.Home.Root.At("spec", "ports").Items() }

// serverPorts returns the Service ports that target Kafka or ZooKeeper.
func (s *service) serverPorts() []*document.Node {
	var all []*document.Node
	for _, port := range s.ports() {
		if at := s.endpointAt(s.target(port)); at != nil && at.serves != servesHTTP {
			all = append(all, port)
		}
	}
	return all
}

// findServices loads the namespace's Services and picks out those that select the pod.
func (p *pod) findServices(ctx context.Context, state surroundings.Surroundings) {
	p.neighbors, _ = state.Objects(ctx, surroundings.Service, p.Object.Namespace)
	labels := p.Pod.At("metadata", "labels")
	for _, service := range p.neighbors {
		switch {
		case surroundings.Serves(service, labels):
			p.services = append(p.services, service)
		case workload.ServesOne(service, p.Object, labels):
			p.perPodServices = append(p.perPodServices, service)
		}
	}
}

// addServices appends the pod's Services to all, each followed by its ports.
func (p *pod) addServices(all []facts.Instance) []facts.Instance {
	for _, object := range p.services {
		one := &service{p, facts.HomeOf(object, p.Object.Namespace)}
		all = append(all, one)
		for _, port := range object.Root.At("spec", "ports").Items() {
			all = append(all, &servicePort{one, port})
		}
	}
	return all
}
