package companions

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// maxBrokers limits the per-broker Services generated for one workload.
const maxBrokers = 250

// exposed describes external access to the brokers. The zero value means none.
type exposed struct {
	workload.Exposure
	listener *workload.OutsideListener
}

// port returns the port of the external listener, or 0 if there is none.
func (e exposed) port() int {
	if e.listener == nil {
		return 0
	}
	return e.listener.Port
}

// requestedExposure returns the external address from the pod annotation, or else from --expose.
func (s *generator) requestedExposure(annotation *document.Node) (to workload.Exposure, ok bool) {
	if annotation == nil {
		if requested := s.inputs.Expose(); requested != nil {
			return *requested, true
		}
		return to, false
	}
	to, err := workload.ReadExposure(annotation.Text())
	if err != nil {
		s.omit(verdict.CompanionNotExposed, annotation, "external access skipped: %v", err)
		return workload.Exposure{}, false
	}
	return to, true
}

// exposure returns the requested external access and the listener that serves it.
func (s *generator) exposure() (to exposed) {
	annotation := s.workload.Pod.At("metadata", "annotations", workload.ExposeAnnotation)
	near := cmp.Or(annotation, s.workload.Pod)
	var ok bool
	if to.Exposure, ok = s.requestedExposure(annotation); !ok {
		return to
	}
	listener, found := s.workload.Outside(to.Exposure)
	switch {
	case found != nil:
		s.omit(verdict.CompanionNotExposed, found.Near.Node, "external access skipped: %s", found.Because)
	case listener == nil:
	case !workload.IsTLS(listener.Protocol):
		s.omitWithoutTLS(near, listener.Name)
	case listener.AsksNobody():
		s.omitUnauthenticated(near, listener.Name)
	default:
		to.listener = listener
		if annotation == nil && listener.Lists != nil {
			s.omit(verdict.CompanionNotExposed, near, "the pods have no external listener yet; annotate their template with %s: %s, and sluice inject or the webhook will add it",
				workload.ExposeAnnotation, to.Exposure)
		}
	}
	return to
}

// omitWithoutTLS records that a gateway cannot route to a listener without TLS.
func (s *generator) omitWithoutTLS(near *document.Node, listener string) {
	s.omit(verdict.CompanionNotExposed, near, "external access skipped: listener %s does not use TLS, which the gateway needs to route by SNI", listener)
}

// omitUnauthenticated records that any client that reaches the gateway could read and write.
func (s *generator) omitUnauthenticated(near *document.Node, listener string) {
	s.omit(verdict.CompanionNotExposed, near, "external access skipped: listener %s does not authenticate clients, so it would be open to anyone", listener)
}

// backends lists the route destinations: a bootstrap Service, and one Service per broker.
type backends struct {
	any  string
	each []operators.Broker
	// made is true if an operator creates the Services.
	made bool
}

// externalAccess generates the objects that route external clients to each broker by hostname.
func (s *generator) externalAccess(ctx context.Context) {
	if s.outside.listener == nil {
		return
	}
	to := backends{any: s.workload.Object.Name + "-outside"}
	for _, pod := range s.pods() {
		to.each = append(to.each, operators.Broker{Name: s.outside.Of(pod), Pod: pod, Service: pod + "-outside"})
	}
	if gateway, routed := s.route(ctx, to); routed {
		s.gatewayPolicy(ctx, gateway)
	}
}

// route generates the Services, Gateway and VirtualService. It returns the gateway's pods if they
// are in the manifests, and whether the routes now exist.
func (s *generator) route(ctx context.Context, to backends) (gateway *links.Client, routed bool) {
	if len(to.each) == 0 || len(to.each) > maxBrokers {
		s.omit(verdict.CompanionNotExposed, s.workload.Root.At("spec", "replicas"), "external access skipped: there are no brokers, or more than %d", maxBrokers)
		return nil, false
	}
	gateway, selector := s.gateway()
	routes := []tlsRoute{s.routeTo(s.outside.Host, to.any)}
	for _, broker := range to.each {
		routes = append(routes, s.routeTo(broker.Name, broker.Service))
	}
	if path := s.existingPath(ctx, routes); path != nil {
		s.omitFor(verdict.CompanionAlready, path.Gateway(), nil, "external clients are already routed to each broker by hostname")
		return gateway, true
	}
	if !to.made {
		s.externalService(ctx, to.any, surroundings.Labels(s.labels), "external clients bootstrap through this Service and then receive each broker's hostname")
		for _, broker := range to.each {
			s.externalService(ctx, broker.Service, map[string]string{workload.PodNameLabel: broker.Pod}, "it sends external connections for "+broker.Name+" to that broker only")
		}
	}
	why := "it passes client TLS through so that the brokers can authenticate clients"
	if gateway == nil {
		why += ". The selector matches Istio's default ingress gateway; change it if yours has different labels"
	}
	name, hosts := s.workload.Object.Name+"-outside", []string{s.outside.Host, "*." + s.outside.Host}
	s.create(ctx, surroundings.Gateway, s.newManifest("networking.istio.io/v1", "Gateway", name,
		gatewaySpec{selector, []gatewayServer{{gatewayPort{s.outside.Port, "tls-" + name, "TLS"}, mtls{"PASSTHROUGH"}, hosts}}}), why)
	s.create(ctx, surroundings.VirtualService, s.newManifest("networking.istio.io/v1", "VirtualService", name,
		virtualServiceSpec{hosts, []string{name}, routes}), "it routes each broker's hostname to that broker only")
	return gateway, true
}

// pods returns the names of the broker pods, or nil if there are more than maxBrokers.
func (s *generator) pods() (names []string) {
	spec := s.workload.Root.Get("spec")
	replicas, set := spec.Get("replicas").Int()
	if !set {
		replicas = 1
	}
	first, _ := spec.At("ordinals", "start").Int()
	if replicas > maxBrokers {
		return nil
	}
	for i := range replicas {
		names = append(names, fmt.Sprintf("%s-%d", s.workload.Object.Name, first+i))
	}
	return names
}

// existingPath returns an ingress path if every hostname is already routed to an existing Service,
// or nil otherwise.
func (s *generator) existingPath(ctx context.Context, routes []tlsRoute) (path *links.IngressPath) {
	found, _ := s.inputs.Objects(ctx, surroundings.VirtualService, s.namespace())
	all := make([]links.Routes, len(found))
	for i, object := range found {
		all[i] = links.Routes{Object: object, Namespace: s.namespace()}
	}
	paths := links.WaysBy(ctx, s.inputs, all)
	for _, route := range routes {
		if path = links.Choose(paths, route.Match[0].SNIHosts[0], s.outside.Port); path == nil {
			return nil
		}
		host, _ := path.Leads(ctx, s.inputs)
		if _, known := topology.ServiceNamed(ctx, s.inputs, host, s.namespace()); known != surroundings.Found {
			return nil
		}
	}
	return path
}

// externalService generates a Service for traffic from the gateway.
func (s *generator) externalService(ctx context.Context, name string, selector map[string]string, why string) {
	s.create(ctx, surroundings.Service, s.newManifest("v1", "Service", name, outsideServiceSpec{selector, []servicePort{{Name: "tcp-outside", Port: s.outside.port()}}}), why)
}

// create generates an object unless one with that name exists.
func (s *generator) create(ctx context.Context, kind surroundings.Kind, m manifest, why string) {
	if found, known := s.inputs.Object(ctx, kind, m.Metadata.Namespace, m.Metadata.Name); known == surroundings.Found {
		s.omitFor(verdict.CompanionAlready, found, nil, "%s %s already exists and is left unchanged", kind.Name, m.Metadata.Name)
		return
	}
	s.write(kind, verdict.CompanionExposed, m, "%s", why)
}

// gateway returns the ingress gateway's pods from the manifests, and the selector for a Gateway. If
// there are none or several, it returns nil and the label of Istio's default gateway.
func (s *generator) gateway() (found *links.Client, selector map[string]string) {
	const label = "istio"
	for _, client := range s.inputs.Clients() {
		name := client.Pod.At("metadata", "labels", label).Text()
		if name == "" || strings.Contains(name, "egress") || !runsGateway(client) {
			continue
		}
		if found != nil {
			found = nil // ambiguous
			break
		}
		found, selector = client, map[string]string{label: name}
	}
	if found == nil {
		selector = map[string]string{label: "ingressgateway"}
	}
	return found, selector
}

// runsGateway reports whether a pod is an Istio gateway, either injected or installed by istioctl.
func runsGateway(client *links.Client) bool {
	templates := client.Pod.At("metadata", "annotations", "inject.istio.io/templates").Text()
	if slices.Contains(strings.Split(templates, ","), "gateway") {
		return true
	}
	for _, container := range client.Pod.At("spec", "containers").Items() {
		for _, argument := range container.Get("args").Items() {
			if container.Get("name").Text() == "istio-proxy" && argument.Text() == "router" {
				return true
			}
		}
	}
	return false
}

func (s *generator) gatewayPolicyName() string { return s.workload.Object.Name + "-outside" }

// gatewayPolicy generates the AuthorizationPolicy that limits the external listener to the gateway.
func (s *generator) gatewayPolicy(ctx context.Context, gateway *links.Client) {
	port := strconv.Itoa(s.outside.port())
	switch {
	case s.namespace() == s.inputs.Mesh(ctx).RootNamespace, s.hasPolicy(ctx, []string{port}, s.gatewayPolicyName()):
	case gateway == nil || gateway.Object.Namespace == "":
		s.omit(verdict.CompanionClientsUnknown, s.workload.Root, "AuthorizationPolicy skipped for external port %s: the manifests do not identify a single gateway to allow; add its Deployment with --context-file", port)
	case s.usesMTLS([]string{port}):
		s.write(surroundings.AuthorizationPolicy, verdict.CompanionExposed,
			s.newManifest("security.istio.io/v1", "AuthorizationPolicy", s.gatewayPolicyName(), authorizationSpec{
				labelSelector{surroundings.Labels(s.labels)}, "DENY", []authorizationRule{{
					[]map[string]source{{"source": {[]string{s.principal(ctx, gateway.Account())}}}},
					[]map[string]operation{{"operation": {[]string{port}}}},
				}},
			}), "the listener on port %s is for external clients, which connect through the gateway%s", port, s.trustDomainNote(ctx))
	}
}
