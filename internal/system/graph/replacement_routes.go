package graph

import (
	"context"
	"net"
	"slices"
	"strconv"

	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// route is an address that leads to a single pod.
type route struct {
	links.Address
	usage links.Usage
	// pod is nil for a server that is outside the cluster, or was not read.
	pod *replacedPod
	// sharing holds the pods of a headless Service. hidden holds the other pods of a Service with a
	// cluster IP, which are left out of the trace.
	sharing, hidden []*replacedPod
	// guessed is true if the client may not use the port.
	guessed bool
}

// routeSearch collects the routes of one pod.
type routeSearch struct {
	*replacement
	from   *replacedPod
	routes []*route
	// listeners marks those whose advertised addresses have been added.
	listeners map[clusterListener]bool
}

type clusterListener struct{ cluster, name string }

// routesOf returns the connections from a pod to each Kafka and ZooKeeper pod.
func (r *replacement) routesOf(ctx context.Context, from *replacedPod) []*route {
	member := from.member
	s := &routeSearch{replacement: r, from: from, listeners: map[clusterListener]bool{}}
	for _, to := range r.before.configuredAddresses(ctx, member, true) {
		s.add(ctx, to, member.client.UsageOf(to))
	}
	for _, link := range member.operatedLinks() {
		s.add(ctx, link.Address, links.Usage{})
	}
	if from.server == nil || len(member.operatedLinks()) > 0 {
		return s.routes
	}
	for i := range from.server.Ports {
		if port := &from.server.Ports[i]; !port.ClientsOnly {
			s.addAdvertised(ctx, from, port, links.Usage{})
		}
	}
	if !slices.ContainsFunc(s.routes, func(to *route) bool { return to.pod != nil && to.pod.member.Object == member.Object }) {
		s.guess(ctx)
	}
	return s.routes
}

// add adds a route to each server behind the Service of an address. The config is only read for one
// address of each Service and port, so the pod that it names does not matter.
func (s *routeSearch) add(ctx context.Context, to links.Address, usage links.Usage) {
	service, _ := s.before.resolve(ctx, s.from.member, to.Host)
	behind := s.behind(service.Service, service.Namespace)
	if len(behind) == 0 {
		one := &route{Address: to, usage: usage}
		c := s.trace(ctx, s.from, one, nil)
		if at := slices.IndexFunc(s.pods, func(pod *replacedPod) bool { return pod.server != nil && pod.server == c.Server }); at >= 0 {
			one.pod = s.pods[at]
		}
		s.keep(ctx, one)
	}
	for _, pod := range behind {
		one := &route{Address: to, usage: usage, pod: pod}
		if !surroundings.Headless(service.Service) {
			one.hidden = slices.DeleteFunc(slices.Clone(behind), func(other *replacedPod) bool { return other == pod })
		} else if one.sharing = behind; pod.replica().Subdomain == service.Name || pod.replica().IP.IsValid() {
			one.Host = pod.hostUnder(service.Name)
		}
		s.keep(ctx, one)
	}
}

// keep records a route unless the client has no use for it, and goes on to the brokers that it learns of.
func (s *routeSearch) keep(ctx context.Context, to *route) {
	number := s.trace(ctx, s.from, to, nil).Port
	if to.pod == nil || number == 0 {
		s.routes = append(s.routes, to)
		return
	}
	at := slices.IndexFunc(to.pod.server.Ports, func(port links.ListeningPort) bool { return port.Number == number })
	if at < 0 {
		if len(to.pod.server.Ports) == 0 {
			s.routes = append(s.routes, to)
		}
		return
	}
	port := &to.pod.server.Ports[at]
	if port.ClientsOnly && s.from.server != nil && to.usage.Protocol == links.OtherProtocol {
		return // a broker only advertises it
	}
	s.routes = append(s.routes, to)
	s.addAdvertised(ctx, to.pod, port, to.usage)
}

// addAdvertised adds a route to each broker of a cluster, at the address that it advertises for a listener.
func (s *routeSearch) addAdvertised(ctx context.Context, broker *replacedPod, listener *links.ListeningPort, usage links.Usage) {
	key := clusterListener{broker.server.Cluster, listener.Name}
	if !broker.server.Broker || listener.Name == "" || listener.Quorum || s.listeners[key] {
		return
	}
	s.listeners[key] = true
	for _, pod := range s.pods {
		if pod.server == nil || !pod.server.Broker || pod.server.Cluster != key.cluster {
			continue
		}
		at := slices.IndexFunc(pod.server.Ports, func(port links.ListeningPort) bool { return port.Name == key.name })
		if at < 0 {
			continue
		}
		host, text, _ := net.SplitHostPort(pod.replica().Advertised[pod.server.Ports[at].Number])
		if host == workload.PodIPHost {
			host = pod.replica().IP.String()
		}
		if number, err := strconv.Atoi(text); err == nil {
			s.addDirect(ctx, &route{Address: links.Address{Host: host, Port: number}, usage: usage, pod: pod})
		}
	}
}

// addDirect adds a route whose address is a pod's own, if it does lead to that pod.
func (s *routeSearch) addDirect(ctx context.Context, to *route) {
	if s.trace(ctx, s.from, to, nil).Server != to.pod.server {
		return
	}
	namespace := to.pod.server.Object.Namespace
	services, _ := s.before.state.Objects(ctx, surroundings.Service, namespace)
	if named, found := s.before.resolve(ctx, s.from.member, to.Host); found {
		services = []surroundings.Object{named.Service}
	}
	for _, service := range services {
		if surroundings.Headless(service) && surroundings.Serves(service, to.pod.replica().Labels) {
			to.sharing = append(to.sharing, s.behind(service, namespace)...)
		}
	}
	s.routes = append(s.routes, to)
}

// guess adds routes between the pods of a server whose config does not show its peers.
func (s *routeSearch) guess(ctx context.Context) {
	var numbers []int
	for i := range s.from.server.Ports {
		if port := &s.from.server.Ports[i]; port.Quorum || port.Name != "" && !port.ClientsOnly {
			numbers = append(numbers, port.Number)
		}
	}
	if len(numbers) == 0 && !s.from.server.Complete {
		for _, process := range s.from.member.client.Processes {
			for _, port := range process.Container.Get("ports").Items() {
				number, _ := port.Get("containerPort").Int()
				numbers = append(numbers, int(number))
			}
		}
	}
	for _, pod := range s.pods {
		if pod.server == nil || pod.member.Object != s.from.member.Object {
			continue
		}
		for _, number := range numbers {
			s.addDirect(ctx, &route{Address: links.Address{Host: pod.hostUnder(pod.replica().Subdomain), Port: number}, pod: pod, guessed: true})
		}
	}
}

// behind returns the Kafka and ZooKeeper pods that a Service selects.
func (r *replacement) behind(service surroundings.Object, namespace string) (all []*replacedPod) {
	for _, pod := range r.pods {
		if service.Root != nil && pod.server != nil && pod.server.Object.Namespace == namespace && surroundings.Serves(service, pod.replica().Labels) {
			all = append(all, pod)
		}
	}
	return all
}

func (p *replacedPod) replica() *links.Replica { return &p.server.Replicas[0] }

// hostUnder returns the pod's name under a headless Service, or its IP address if it has none there.
func (p *replacedPod) hostUnder(service string) string {
	if replica := p.replica(); service != "" && replica.Subdomain == service && replica.Hostname != "" {
		return replica.FQDN(p.server.Object.Namespace)
	}
	return p.replica().IP.String()
}

// runsServer is like IsServer, but also true if the ports cannot be read.
func (m *Member) runsServer() bool {
	return m.client != nil && slices.ContainsFunc(m.client.Processes, func(p *workload.Process) bool { return p.Role.Serves() })
}
