// Package restserver finds the REST APIs in front of Kafka, and determines what protects them. For Kafka
// Connect and Schema Registry, it describes the objects that make their sidecars enforce Roles.
package restserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Server is a workload with a REST API. It is not safe for concurrent use.
type Server struct {
	*links.Client
	// Resource is what Roles grant on it, or 0 if they do not cover it.
	Resource access.Resource
	// Ports are those that other pods can reach. At is the container, or else the operator's resource.
	Ports []int
	At    *document.Node

	state     surroundings.Surroundings
	product   *product
	basePaths []string
	tls       bool
	// advertises is true if the config sets the host name at which replicas call each other.
	advertises bool
	// portsUnknown is true if Ports is only the default. authenticates is whether the server itself asks
	// its clients for credentials.
	portsUnknown  bool
	authenticates mesh.Answer
	// operated is nil unless the workload is an operator's resource for Connect workers.
	operated *operated.RESTAPI
	tracer   *links.Tracer
}

// apicurioPaths are the roots of Apicurio Registry's versions of Confluent's API.
var apicurioPaths = []string{"/apis/ccompat/v6", "/apis/ccompat/v7", "/apis/ccompat/v8"}

// serving returns the first process that has a REST API, or nil. It prefers one that Roles cover.
func serving(pod *document.Node, processes []*workload.Process) (process *workload.Process, runs *product) {
	for _, p := range processes {
		if found := productOf(pod, p); found != nil && (runs == nil || runs.resource == 0 && found.resource != 0) {
			process, runs = p, found
		}
	}
	return process, runs
}

// RunsIn reports whether a workload has a REST API. w may be nil.
func RunsIn(w *workload.Workload) bool {
	if w == nil {
		return false
	}
	p, _ := serving(w.Pod, w.Processes)
	return p != nil
}

// IsResource reports whether an object makes an operator run a Connect cluster or a bridge.
func IsResource(root *document.Node) bool {
	kind := surroundings.KindOf(root)
	return slices.Contains(workerKinds, kind) || kind == surroundings.StrimziBridge
}

// Of returns the server that a workload runs, or nil. The policies in state count as the only ones.
func Of(ctx context.Context, client *links.Client, state surroundings.Surroundings) *Server {
	if client == nil {
		return nil
	}
	s := &Server{Client: client, state: surroundings.Whole(state, surroundings.Unknown), authenticates: mesh.No}
	var process *workload.Process
	switch process, s.product = serving(client.Pod, client.Processes); {
	case process != nil:
		s.readProcess(process)
	case surroundings.KindOf(client.In.Root) == surroundings.StrimziBridge:
		port, _ := client.In.Root.At("spec", "http", "port").Int()
		s.product, s.At, s.Ports = bridge, client.In.Root.Get("kind"), []int{cmp.Or(int(port), bridge.port)}
	case IsResource(client.In.Root):
		if s.operated = operator.Describe(ctx, client.In, client.Object.Namespace, state).RESTAPI(ctx, state); s.operated != nil {
			s.product, s.At, s.Ports = connect, client.In.Root.Get("kind"), []int{s.operated.Port}
		}
	}
	if len(s.Ports) == 0 {
		return nil
	}
	s.Resource = s.product.resource
	return s
}

// Has reports whether Roles grant a resource type on the server, which may be nil.
func (s *Server) Has(resource access.Resource) bool {
	return s != nil && s.Resource != 0 && (resource == s.Resource || resource == restapi.AdminPath)
}

// Exposes returns the resource type that a caller of the API reaches.
func (s *Server) Exposes() access.Resource { return s.product.exposes }

// defaultPort returns the port of a process whose config sets none. A team's own image may have another
// default than the maker's, which then shows in the container's only port.
func (s *Server) defaultPort(p *workload.Process) int {
	if declared := p.Container.Get("ports").Items(); isPrivate(p) && len(declared) == 1 && !strings.Contains(declared[0].Get("name").Text(), "metrics") &&
		!strings.Contains(declared[0].Get("name").Text(), "jmx") {
		if port, ok := declared[0].Get("containerPort").Int(); ok {
			return int(port)
		}
	}
	return cmp.Or(p.Distribution.Ports["rest"], s.product.port)
}

func (s *Server) readProcess(p *workload.Process) {
	if s.At = p.Container; s.product == apicurio {
		s.basePaths = apicurioPaths
	}
	config, plain, fallback := s.product.configOf(p), false, s.defaultPort(p)
	s.advertises = config.Value("rest.advertised.host.name").Set || config.Value("host.name").Set
	s.portsUnknown = config.Value(broker.ListenersProperty).Unknown && len(config.Listeners()) == 0
	listeners := config.RESTListeners(fallback)
	if port, err := strconv.ParseUint(config.Value(s.product.portProperty).Text, 10, 16); err == nil && s.product.portProperty != "" && port != 0 {
		listeners = []workload.Listener{{Port: int(port)}}
	}
	for _, listener := range listeners {
		if listener.Port == 0 {
			listener.Port, s.portsUnknown = fallback, true
		}
		if secure := strings.EqualFold(listener.Name, "https"); !workload.IsLoopback(listener.Host) {
			s.Ports, s.tls, plain = append(s.Ports, listener.Port), s.tls || secure, plain || !secure
		}
	}
	s.authenticates = s.asksForCredentials(p, config, plain)
}

// asksForCredentials reports whether the server authenticates its clients. plain is true if it has a port without TLS.
func (s *Server) asksForCredentials(p *workload.Process, config *broker.Config, plain bool) mesh.Answer {
	byStrimzi := operator.ParentOf(s.Pod).Kind.Group == surroundings.StrimziKafka.Group
	if byStrimzi && s.product == cruiseControl {
		enabled, _ := p.Variable("STRIMZI_CC_API_AUTH_ENABLED")
		return mesh.AnswerOf(enabled.Value != "false")
	}
	answer := mesh.No
	for name, on := range s.product.authentication {
		switch value := config.Value(name); {
		case plain && strings.Contains(name, "ssl."):
		case on.MatchString(value.Text):
			return mesh.Yes
		case value.Unknown && !byStrimzi: // Strimzi rejects these properties
			answer = mesh.Unknown
		}
	}
	return answer
}

func (s *Server) labels() *document.Node { return s.Pod.At("metadata", "labels") }

// servicePort is a port of a Service that routes to the API.
type servicePort struct {
	service surroundings.Object
	node    *document.Node
}

func (p servicePort) name() string { return workload.Identify(p.service.Root).Name }

func (p servicePort) number() int {
	number, _ := p.node.Get("port").Int()
	return int(number)
}

func (s *Server) servicePorts(ctx context.Context) (all []servicePort) {
	services, _ := s.state.Objects(ctx, surroundings.Service, s.Object.Namespace)
	if s.operated != nil {
		services = append(slices.Clip(services), s.operated.Service)
	}
	for _, service := range services {
		for _, port := range service.Root.At("spec", "ports").Items() {
			if surroundings.Serves(service, s.labels()) && slices.Contains(s.Ports, workload.TargetPort(s.Pod, port)) {
				all = append(all, servicePort{service, port})
			}
		}
	}
	return all
}

// IsAt reports whether an address routes to the API for a client.
func (s *Server) IsAt(ctx context.Context, from topology.Origin, to links.Address) bool {
	services := topology.Resolve(ctx, s.state, from, to.Host).Candidates()
	return slices.ContainsFunc(s.servicePorts(ctx), func(port servicePort) bool {
		return port.number() == to.Port && slices.ContainsFunc(services, func(host mesh.Host) bool {
			return host.Namespace == s.Object.Namespace && host.Name == port.name()
		})
	})
}

// IsUsedBy reports whether a client's config has the API's address.
func (s *Server) IsUsedBy(ctx context.Context, client *links.Client) bool {
	return slices.ContainsFunc(s.servicePorts(ctx), func(port servicePort) bool { return client.Names(s.Object.Namespace, port.name(), port.number()) })
}

// checkSidecar returns an error unless a sidecar sees the paths of the API's requests.
func (s *Server) checkSidecar(ctx context.Context) error {
	switch {
	case s.Proxy.Mode() == mesh.AmbientMode:
		return errors.New("its pods are in ambient mode, and ztunnel does not see HTTP paths; give them a sidecar")
	case s.Sidecar() == mesh.No:
		return fmt.Errorf("its pods have no sidecar: %s", s.Proxy.Reason)
	case s.Sidecar() == mesh.Unknown:
		return errors.New("whether its pods have a sidecar is unknown; add their Namespace with --context-file")
	case s.tls:
		return errors.New("it serves HTTPS, so its sidecar does not see the paths; use http:// listeners, which the mesh encrypts")
	}
	for _, port := range s.Ports {
		if annotation := mesh.InboundBypass(s.Pod, port); annotation != nil {
			return fmt.Errorf("port %d bypasses its sidecar; change the annotation %s", port, annotation.Key)
		}
		peer, _ := mesh.PeerMode(ctx, s.state, mesh.Inbound{Namespace: s.Object.Namespace, Labels: s.labels(), Port: port})
		if strings.EqualFold(peer.Mode, "DISABLE") {
			return fmt.Errorf("a PeerAuthentication disables mTLS on port %d, so clients have no identity; make it STRICT", port)
		}
	}
	for _, port := range s.servicePorts(ctx) {
		if protocol, _ := mesh.ProtocolOf(port.node); protocol != mesh.Sniffed && mesh.KindOfProtocol(protocol) != "http" {
			return fmt.Errorf("port %d of Service %s is declared as %s, so its sidecar does not see the paths; set appProtocol: http", port.number(), port.name(), protocol)
		}
	}
	return nil
}
