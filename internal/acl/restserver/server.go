// Package restserver finds the REST APIs of Kafka Connect and Schema Registry, determines what protects
// them, and generates the objects that make their sidecars enforce Roles.
package restserver

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Server is a Connect cluster or a registry. It is not safe for concurrent use.
type Server struct {
	*links.Client
	Resource access.Resource
	// Ports are those that other pods can reach. At is the container, or else the operator's resource.
	Ports []int
	At    *document.Node

	state     surroundings.Surroundings
	basePaths []string
	tls       bool
	// advertises is true if the config sets the host name at which replicas call each other.
	advertises bool
	// portsUnknown is true if Ports is only the default. authenticates is whether the server itself asks
	// its clients for credentials.
	portsUnknown  bool
	authenticates mesh.Answer
	// strimzi is nil unless the workload is one of Strimzi's resources.
	strimzi *strimzi.RESTAPI
	tracer  *links.Tracer
}

// apicurioPaths are the roots of Apicurio Registry's versions of Confluent's API.
var apicurioPaths = []string{"/apis/ccompat/v6", "/apis/ccompat/v7", "/apis/ccompat/v8"}

// IsApicurio reports whether a registry is Apicurio's, which has other paths and properties than Confluent's.
func IsApicurio(p *workload.Process) bool { return p.Distribution.Name == "apicurio-registry" }

// defaultPort returns that of a process's API, or 0 if it has none. Strimzi runs MirrorMaker 2 as a Connect cluster.
func defaultPort(pod *document.Node, p *workload.Process) int {
	if p.Role == catalogue.Connect || p.Role == catalogue.SchemaRegistry {
		return p.Distribution.Ports["rest"]
	}
	if p.Role == catalogue.MirrorMaker {
		return strimzi.WorkerPort(pod)
	}
	return 0
}

// serving returns the index of the process that has one of the APIs, or -1.
func serving(pod *document.Node, processes []*workload.Process) int {
	return slices.IndexFunc(processes, func(p *workload.Process) bool { return defaultPort(pod, p) != 0 })
}

// RunsIn reports whether a workload has one of the APIs. w may be nil.
func RunsIn(w *workload.Workload) bool { return w != nil && serving(w.Pod, w.Processes) >= 0 }

// IsResource reports whether an object makes an operator run a Connect cluster.
func IsResource(root *document.Node) bool {
	kind := surroundings.KindOf(root)
	return kind == surroundings.StrimziConnect || kind == surroundings.StrimziMirrorMaker
}

// Of returns the server that a workload runs, or nil. The policies in state count as the only ones.
func Of(ctx context.Context, client *links.Client, state surroundings.Surroundings) *Server {
	if client == nil {
		return nil
	}
	s := &Server{Client: client, Resource: restapi.Connector, state: surroundings.Whole(state, surroundings.Unknown), authenticates: mesh.No}
	if at := serving(client.Pod, client.Processes); at >= 0 {
		s.readProcess(client.Processes[at])
	} else if IsResource(client.In.Root) {
		if m := strimzi.Describe(ctx, client.In, client.Object.Namespace, state); len(m.Groups) > 0 {
			s.strimzi = m.RESTAPI(ctx, state)
			s.At, s.Ports = client.In.Root.Get("kind"), []int{s.strimzi.Port}
		}
	}
	if len(s.Ports) == 0 {
		return nil
	}
	return s
}

// authentication maps the properties that make a server authenticate its clients to the values that do.
var authentication = map[string]*regexp.Regexp{
	"rest.extension.classes": securityClass, "resource.extension.class": securityClass, "schema.registry.resource.extension.class": securityClass,
	"rest.servlet.initializor.classes": securityClass, "authentication.method": turnedOn,
	"ssl.client.auth": turnedOn, "listeners.https.ssl.client.auth": turnedOn, "ssl.client.authentication": turnedOn,
	"auth.enabled": turnedOn, "quarkus.oidc.tenant.enabled": turnedOn, "quarkus.http.auth.basic": turnedOn,
}

var (
	securityClass = regexp.MustCompile(`(?i)auth|security`)
	turnedOn      = regexp.MustCompile(`(?i)^(basic|bearer|required|true)$`)
)

func (s *Server) readProcess(p *workload.Process) {
	if s.At = p.Container; p.Role == catalogue.SchemaRegistry {
		s.Resource = restapi.Subject
	}
	if IsApicurio(p) {
		s.basePaths = apicurioPaths
	}
	config, plain := broker.Of(p), false
	s.advertises = config.Value("rest.advertised.host.name").Set || config.Value("host.name").Set
	s.portsUnknown = config.Value(broker.ListenersProperty).Unknown && len(config.Listeners()) == 0
	for _, listener := range config.RESTListeners(defaultPort(s.Pod, p)) {
		if listener.Port == 0 {
			listener.Port, s.portsUnknown = defaultPort(s.Pod, p), true
		}
		if secure := strings.EqualFold(listener.Name, "https"); !workload.IsLoopback(listener.Host) {
			s.Ports, s.tls, plain = append(s.Ports, listener.Port), s.tls || secure, plain || !secure
		}
	}
	for name, on := range authentication {
		switch value := config.Value(name); {
		case plain && strings.Contains(name, "ssl."):
		case on.MatchString(value.Text):
			s.authenticates = mesh.Yes
			return
		case value.Unknown && s.labels().Get(strimzi.ClusterLabel) == nil: // Strimzi rejects these properties
			s.authenticates = mesh.Unknown
		}
	}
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
	if s.strimzi != nil {
		services = append(slices.Clip(services), s.strimzi.Service)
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
	return slices.ContainsFunc(s.servicePorts(ctx), func(port servicePort) bool {
		return port.number() == to.Port && slices.ContainsFunc(from.Meanings(to.Host), func(host mesh.Host) bool {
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
