package companions

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// maxBrokers bounds the Services of one workload.
const maxBrokers = 250

// exposed is how clients outside of the mesh are to reach the brokers; the zero value says that they are not.
type exposed struct {
	workload.Exposure
	listener *workload.OutsideListener
}

// port is that of the brokers' listener for them; 0 without one.
func (e exposed) port() int {
	if e.listener == nil {
		return 0
	}
	return e.listener.Port
}

// asked is where clients outside are to find the brokers: by the annotation of their pods, or by what somebody asks
// of companions.
func (s *search) asked(annotation *document.Node) (to workload.Exposure, ok bool) {
	if annotation == nil {
		if asked := s.around.Expose(); asked != nil {
			return *asked, true
		}
		return to, false
	}
	to, err := workload.ReadExposure(annotation.Text())
	if err != nil {
		s.leave(verdict.CompanionNotExposed, annotation, "nothing is written for clients outside: %v", err)
		return workload.Exposure{}, false
	}
	return to, true
}

// exposure finds out whether somebody has asked for a way from outside, and what is at its end.
func (s *search) exposure() (to exposed) {
	annotation := s.workload.Pod.At("metadata", "annotations", workload.ExposeAnnotation)
	near := cmp.Or(annotation, s.workload.Pod)
	var ok bool
	if to.Exposure, ok = s.asked(annotation); !ok {
		return to
	}
	listener, found := s.workload.Outside(to.Exposure)
	switch {
	case found != nil:
		s.leave(verdict.CompanionNotExposed, found.Near.Node, "nothing is written for clients outside: %s", found.Because)
	case listener == nil:
	case !workload.IsTLS(listener.Protocol):
		s.notByName(near, listener.Name)
	case listener.AsksNobody():
		s.forStrangers(near, listener.Name)
	default:
		to.listener = listener
		if annotation == nil && listener.Lists != nil {
			s.leave(verdict.CompanionNotExposed, near, "the pods do not listen for clients outside yet: give their template the annotation %s: %s, and the listener comes with sluice inject, or from the webhook",
				workload.ExposeAnnotation, to.Exposure)
		}
	}
	return to
}

// notByName says that a gateway cannot tell the brokers apart.
func (s *search) notByName(near *document.Node, listener string) {
	s.leave(verdict.CompanionNotExposed, near, "nothing is written for clients outside: listener %s does no TLS, by which a gateway tells the names of brokers", listener)
}

// forStrangers says that everybody who reaches the gateway could read and write.
func (s *search) forStrangers(near *document.Node, listener string) {
	s.leave(verdict.CompanionNotExposed, near, "nothing is written for clients outside: listener %s asks nobody who he is, and would let strangers in", listener)
}

// ends are where clients outside are led: to a Service for any broker, and to one for each.
type ends struct {
	any  string
	each []operators.Broker
	// made says that an operator makes the Services.
	made bool
}

// lead writes what leads clients outside to each broker by its own name.
func (s *search) lead(ctx context.Context) {
	if s.outside.listener == nil {
		return
	}
	to := ends{any: s.workload.Object.Name + "-outside"}
	for _, pod := range s.pods() {
		to.each = append(to.each, operators.Broker{Name: s.outside.Of(pod), Pod: pod, Service: pod + "-outside"})
	}
	if gateway, led := s.route(ctx, to); led {
		s.admit(ctx, gateway)
	}
}

// route writes the way through a gateway, whose pods it returns if they are among the files. It reports whether there
// is a way then.
func (s *search) route(ctx context.Context, to ends) (gateway *links.Client, led bool) {
	if len(to.each) == 0 || len(to.each) > maxBrokers {
		s.leave(verdict.CompanionNotExposed, s.workload.Root.At("spec", "replicas"), "nothing is written for clients outside: there are no brokers, or more than %d", maxBrokers)
		return nil, false
	}
	gateway, selector := s.gateway()
	routes := []tlsRoute{s.routeTo(s.outside.Host, to.any)}
	for _, broker := range to.each {
		routes = append(routes, s.routeTo(broker.Name, broker.Service))
	}
	if way := s.led(ctx, routes); way != nil {
		s.leaveTo(verdict.CompanionAlready, way.Gateway(), nil, "clients outside are led to each broker by its name")
		return gateway, true
	}
	if !to.made {
		s.serve(ctx, to.any, surroundings.Labels(s.labels), "clients outside begin here, and are then told the name of each broker")
		for _, broker := range to.each {
			s.serve(ctx, broker.Service, map[string]string{workload.PodNameLabel: broker.Pod}, "clients outside who ask for "+broker.Name+" come here, and to no other broker")
		}
	}
	why := "it passes on the TLS of clients, by which the brokers know them"
	if gateway == nil {
		why += ". Its selector is the label of Istio's own gateway: write that of yours, if it has another one"
	}
	name, hosts := s.workload.Object.Name+"-outside", []string{s.outside.Host, "*." + s.outside.Host}
	s.create(ctx, surroundings.Gateway, s.newManifest("networking.istio.io/v1", "Gateway", name,
		gatewaySpec{selector, []gatewayServer{{gatewayPort{s.outside.Port, "tls-" + name, "TLS"}, mtls{"PASSTHROUGH"}, hosts}}}), why)
	s.create(ctx, surroundings.VirtualService, s.newManifest("networking.istio.io/v1", "VirtualService", name,
		virtualServiceSpec{hosts, []string{name}, routes}), "it leads the name of each broker to that broker alone")
	return gateway, true
}

// pods are the names of the brokers' pods.
func (s *search) pods() (names []string) {
	spec := s.workload.Root.Get("spec")
	replicas, said := spec.Get("replicas").Int()
	if !said {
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

// led returns a way by which clients outside come, if there is one for each of the names.
func (s *search) led(ctx context.Context, routes []tlsRoute) (way *links.IngressPath) {
	found, _ := s.around.Objects(ctx, surroundings.VirtualService, s.namespace())
	all := make([]links.Routes, len(found))
	for i, object := range found {
		all[i] = links.Routes{Object: object, Namespace: s.namespace()}
	}
	ways := links.WaysBy(ctx, s.around, all)
	for _, route := range routes {
		if way = links.Choose(ways, route.Match[0].SNIHosts[0], s.outside.Port); way == nil {
			return nil
		}
		host, _ := way.Leads(ctx, s.around)
		if _, known := mesh.ResolveHost(ctx, s.around, host, s.namespace()); known != surroundings.Found {
			return nil
		}
	}
	return way
}

// serve writes a Service for clients that a gateway sends.
func (s *search) serve(ctx context.Context, name string, selector map[string]string, why string) {
	s.create(ctx, surroundings.Service, s.newManifest("v1", "Service", name, outsideServiceSpec{selector, []servicePort{{"tcp-outside", s.outside.port()}}}), why)
}

// create writes an object, or leaves the one of that name as it is.
func (s *search) create(ctx context.Context, kind surroundings.Kind, m manifest, why string) {
	if found, known := s.around.Object(ctx, kind, m.Metadata.Namespace, m.Metadata.Name); known == surroundings.Found {
		s.leaveTo(verdict.CompanionAlready, found, nil, "%s %s is there, and stays as it is", kind.Name, m.Metadata.Name)
		return
	}
	s.write(kind, verdict.CompanionExposed, m, "%s", why)
}

// gateway finds the pods of the mesh's gateway among the files, and the labels by which a Gateway selects them:
// those of Istio's own where there are none, or several.
func (s *search) gateway() (found *links.Client, selector map[string]string) {
	const label = "istio"
	for _, client := range s.around.Clients() {
		name := client.Pod.At("metadata", "labels", label).Text()
		if name == "" || strings.Contains(name, "egress") || !runsGateway(client) {
			continue
		}
		if found != nil {
			found = nil // which of them is anybody's guess
			break
		}
		found, selector = client, map[string]string{label: name}
	}
	if found == nil {
		selector = map[string]string{label: "ingressgateway"}
	}
	return found, selector
}

// runsGateway tells pods that Istio's injector makes a gateway, and those of istioctl.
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

// admit keeps all but the gateway from the listener for clients outside.
func (s *search) admit(ctx context.Context, gateway *links.Client) {
	port := strconv.Itoa(s.outside.port())
	switch {
	case s.namespace() == s.around.Mesh(ctx).RootNamespace, s.decided(ctx, []string{port}):
	case gateway == nil || gateway.Object.Namespace == "":
		s.leave(verdict.CompanionClientsUnknown, s.workload.Root, "no AuthorizationPolicy is written for port %s, which is for clients outside: the one gateway that may dial it is not among the files; give its Deployment with --context", port)
	case s.proven([]string{port}):
		s.write(surroundings.AuthorizationPolicy, verdict.CompanionExposed,
			s.newManifest("security.istio.io/v1", "AuthorizationPolicy", s.workload.Object.Name+"-outside", authorizationSpec{
				labelSelector{surroundings.Labels(s.labels)}, "DENY", []authorizationRule{{
					[]map[string]source{{"source": {[]string{s.principal(ctx, gateway.Account())}}}},
					[]map[string]operation{{"operation": {[]string{port}}}},
				}},
			}), "the listener on port %s is for clients outside, and these come by the gateway", port)
	}
}
