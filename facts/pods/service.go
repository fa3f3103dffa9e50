package pods

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// serviceTable is the fact table of a Service.
var serviceTable = []facts.Row{
	facts.Text("subject", []string{string(facts.Service)},
		"always the same",
		(*service).subject, (*service).root),
	facts.Text("service", nil,
		"the name of the Service",
		(*service).serviceName, (*service).root),
	facts.Text("in_mesh", []string{"yes", "no", "unknown"},
		"whether the pods that it selects have a sidecar",
		(*service).inMesh, (*service).root),
	facts.Boolean("headless",
		"whether it has no address of its own, so that its name means its pods",
		(*service).headless, (*service).headlessPlace),
	facts.Boolean("names_peers",
		"whether the members of a quorum, of two or more, dial each other by names below the Service's",
		(*service).namesPeers, (*service).root),
	facts.Boolean("publishes_not_ready",
		"whether pods have their names before they are ready: publishNotReadyAddresses",
		(*service).publishesNotReady, (*service).publishesNotReadyPlace),
	facts.Text("readiness", []string{"always", "probed", "needs-quorum"},
		"whether the processes of the quorum have a readiness probe, and whether that cannot succeed before there is a quorum",
		(*service).readiness, (*service).root),
	facts.Text("mtls", []string{"strict", "permissive", "disable", "unknown"},
		"what the PeerAuthentications demand on its ports for Kafka and ZooKeeper: strict if they do so on any",
		(*service).mtls, (*service).root),
	facts.Text("client_tls", clientTLSValues,
		"what a DestinationRule says of connections to these ports, or to any where it has none of these"+clientTLSMeaning,
		(*service).clientTLS, (*service).headlessPlace),
	facts.Number("connection_limit",
		"how many connections to its ports for Kafka and ZooKeeper a DestinationRule lets each proxy open: maxConnections; 0 where there is no limit",
		(*service).connectionLimit, (*service).connectionLimitPlace),
	facts.Boolean("clients_refused",
		"whether clients send plaintext to one of its ports on which the pods demand mTLS, since plain_by says so and no DestinationRule that can be seen decides",
		(*service).clientsRefused, (*service).refusedPlace),
	facts.Text("plain_by", nil,
		"what makes clients send plaintext to it where no DestinationRule decides: PeerAuthentication and a name, for one of the whole namespace or mesh that says DISABLE, or enableAutoMtls: false; empty when they choose mTLS",
		(*service).plainBy, (*service).plainPlace),
	facts.Boolean("lacks_destination_rule",
		"whether a DestinationRule that makes clients of the Service use mTLS"+whereComplete,
		(*service).lacksRule, (*service).lacksRulePlace),
}

// service is a Service and the pod that it selects.
type service struct {
	*pod
	facts.Home
}

func (s *service) Named() facts.Subject { return facts.Service }
func (s *service) Called() string       { return s.Name.String() }
func (s *service) Within() facts.Home   { return s.Home }

func (s *service) subject() any               { return string(facts.Service) }
func (s *service) root() facts.Place          { return facts.At(s.Home.Root) }
func (s *service) serviceName() any           { return s.Name.Name }
func (s *service) inMesh() any                { return string(s.membership.Answer) }
func (s *service) headless() any              { return surroundings.Headless(s.Object) }
func (s *service) headlessPlace() facts.Place { return facts.Nearest(s.Home.Root, "spec", "clusterIP") }

// namesPeers goes by the names in the configuration, and where these cannot be seen by
// the Service that a StatefulSet is given for the names of its pods.
func (s *service) namesPeers() any {
	if replicas, ok := s.pod.Root.At("spec", "replicas").Int(); ok && replicas < 2 {
		return false
	}
	for _, process := range s.processes {
		members, known := process.members()
		if known && slices.ContainsFunc(members, func(member server) bool { return s.names(member.host) }) {
			return len(members) > 1
		}
		if !known && (process.Controller || process.Role == catalogue.ZooKeeper) && s.pod.Root.At("spec", "serviceName").Text() == s.Name.Name {
			return true
		}
	}
	return false
}

// names reports whether a host is the name of a pod behind the Service.
func (s *service) names(host string) bool {
	_, rest, ok := strings.Cut(host, ".")
	first, _, _ := strings.Cut(rest, ".")
	return ok && first == s.Name.Name
}

func (s *service) publishesNotReady() any {
	return s.Home.Root.At("spec", "publishNotReadyAddresses").IsTrue()
}

func (s *service) publishesNotReadyPlace() facts.Place {
	return facts.Nearest(s.Home.Root, "spec", "publishNotReadyAddresses")
}

// readiness looks at the probes of the members of the quorum.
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

// clientTLS is that of the port of which it says least.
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

// limit returns the lowest maxConnections for the ports of Kafka and ZooKeeper, and the rule that has it;
// nil where none does.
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

// plainBy is what clients go by. They do not see a policy for certain pods.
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

// refusedPort returns the first port on which the pods refuse what clients send, or nil.
func (s *service) refusedPort() *document.Node {
	for _, port := range s.ports() {
		if s.mtlsOf(s.target(port)) != "strict" {
			continue
		}
		mode, tls := s.clientMode(s, port)
		if (mode == "none" || mode == "unknown" && tls.Rule.Root == nil) && s.plainBy() != "" {
			return port
		}
	}
	return nil
}

func (s *service) clientsRefused() any { return s.refusedPort() != nil }

func (s *service) refusedPlace() facts.Place {
	if port := s.refusedPort(); port != nil {
		return facts.Nearest(port, "port")
	}
	return s.root()
}

// closedPort returns the first port of the pods, other than those of Kafka and ZooKeeper, that
// clients of the Service reach and would not with the mesh's mTLS; 0 when there is none.
func (s *service) closedPort() int {
	_, plain := s.plain()
	for _, port := range s.ports() {
		target := s.target(port)
		_, passes := s.passes(target)
		if s.at(target) == nil && (passes && s.peerMode(target) == "disable" || !passes && plain != surroundings.Absent) {
			return target
		}
	}
	return 0
}

func (s *service) ports() []*document.Node { return s.Home.Root.At("spec", "ports").Items() }

// serverPorts are the ports of the Service behind which Kafka or ZooKeeper listens.
func (s *service) serverPorts() []*document.Node {
	var all []*document.Node
	for _, port := range s.ports() {
		if at := s.at(s.target(port)); at != nil && at.serves != servesHTTP {
			all = append(all, port)
		}
	}
	return all
}

// findServices looks for the Services that select the pod, and for all others.
func (p *pod) findServices(ctx context.Context, around surroundings.Surroundings) {
	p.neighbours, _ = around.Objects(ctx, surroundings.Service, p.Object.Namespace)
	labels := p.Pod.At("metadata", "labels")
	for _, service := range p.neighbours {
		switch {
		case surroundings.Serves(service, labels):
			p.services = append(p.services, service)
		case workload.ServesOne(service, p.Object, labels):
			p.single = append(p.single, service)
		}
	}
}

// addServices adds the Services of a pod, each followed by its ports.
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
