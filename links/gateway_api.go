package links

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// This file follows the Kubernetes Gateway API as istiod implements it (pilot/pkg/config/kube/gateway).

// gatewayNameLabel is on the pods that are deployed for a Gateway.
const gatewayNameLabel = "gateway.networking.k8s.io/gateway-name"

// isGatewayAPI reports whether the path's server is a listener and its destination a backendRef.
func (w *IngressPath) isGatewayAPI() bool {
	return surroundings.KindOf(w.gateway.Root) == surroundings.KubernetesGateway
}

// gatewayAPIRoutes returns the TLSRoutes and TCPRoutes of all namespaces.
func (t *Tracer) gatewayAPIRoutes(ctx context.Context) (all []Routes) {
	for _, kind := range []surroundings.Kind{surroundings.TLSRoute, surroundings.TCPRoute} {
		for _, namespace := range t.state.NamespacesWith(kind, "") {
			objects, _ := t.state.Objects(ctx, kind, namespace)
			for _, object := range objects {
				all = append(all, Routes{object, namespace})
			}
		}
	}
	return all
}

// gatewayAPIPaths returns a path for each route and each listener that it refers to.
func (t *Tracer) gatewayAPIPaths(ctx context.Context) (paths []*IngressPath) {
	for _, routes := range t.gatewayAPIRoutes(ctx) {
		for _, parent := range routes.Root.At("spec", "parentRefs").Items() {
			if refersTo(parent, surroundings.KubernetesGateway) {
				paths = append(paths, t.pathsFromParent(ctx, routes, parent)...)
			}
		}
	}
	return paths
}

// pathsFromParent returns a path for each listener of a parentRef that accepts the route or, if
// none does, for each that rejects it.
func (t *Tracer) pathsFromParent(ctx context.Context, routes Routes, parent *document.Node) (paths []*IngressPath) {
	namespace, name := cmp.Or(parent.Get("namespace").Text(), routes.Namespace), parent.Get("name").Text()
	gateway, _ := t.state.Object(ctx, surroundings.KubernetesGateway, namespace, name)
	for _, listener := range gateway.Root.At("spec", "listeners").Items() {
		path := &IngressPath{Port: portNumber(listener), gateway: gateway, gatewayName: namespace + "/" + name, server: listener, routes: routes}
		if selectsListener(parent, listener) && path.readRoute() {
			path.detached = t.checkAttachment(ctx, path)
			paths = append(paths, path)
		}
	}
	if accepted := filter(paths, func(path *IngressPath) bool { return path.detached.Answer != mesh.No }); len(accepted) > 0 {
		return accepted
	}
	return paths
}

// refersTo reports whether a reference is to a kind, which is also its default.
func refersTo(reference *document.Node, kind surroundings.Kind) bool {
	group := reference.Get("group")
	return cmp.Or(reference.Get("kind").Text(), kind.Name) == kind.Name && (group == nil || group.Text() == kind.Group)
}

func selectsListener(parent, listener *document.Node) bool {
	section, protocol := parent.Get("sectionName").Text(), listener.Get("protocol").Text()
	return (protocol == "TLS" || protocol == "TCP") && (section == "" || section == listener.Get("name").Text()) &&
		(portNumber(parent) == 0 || portNumber(parent) == portNumber(listener))
}

// listenerTLS returns the TLS mode of the Gateway server that istiod makes of a listener.
func listenerTLS(listener *document.Node) string {
	switch {
	case listener.Get("protocol").Text() != "TLS":
		return ""
	case listener.At("tls", "mode").Text() == "Passthrough":
		return passthrough
	default:
		return cmp.Or(listener.At("tls", "options", "gateway.istio.io/tls-terminate-mode").Text(), "SIMPLE")
	}
}

// readRoute sets the path's hostnames and destinations, and reports whether it has any hostname.
func (w *IngressPath) readRoute() bool {
	hostnames := textsOf(w.routes.Root.At("spec", "hostnames"))
	if len(hostnames) == 0 {
		hostnames = []string{"*"}
	}
	if w.hostnames = intersect(cmp.Or(w.server.Get("hostname").Text(), "*"), hostnames); len(w.hostnames) == 0 {
		return false
	}
	if w.Host = w.hostnames[0]; w.tls() != "" {
		w.names = w.hostnames
	}
	if rules := w.routes.Root.At("spec", "rules").Items(); len(rules) > 0 { // all rules match alike, so the first wins
		w.targets = filter(rules[0].Get("backendRefs").Items(), func(ref *document.Node) bool {
			weight, set := ref.Get("weight").Int()
			return !set || weight > 0
		})
	}
	if len(w.targets) > 0 {
		w.to = w.targets[0]
	}
	return true
}

// checkAttachment returns the zero outcome if the path's listener accepts its route.
func (t *Tracer) checkAttachment(ctx context.Context, path *IngressPath) outcome {
	routes, allowed := path.routes, path.server.Get("allowedRoutes")
	listener := fmt.Sprintf("listener %s of Gateway %s", path.server.Get("name").Text(), nameOf(path.gateway))
	refusal := func(because, fix string) outcome {
		return outcome{Hop: Hop{Answer: mesh.No, Code: verdict.LinkNoRoute, Message: routes.label(), In: path.gateway, Node: cmp.Or(allowed, path.server)}, because: listener + " " + because, fix: fix}
	}
	kind, kinds := surroundings.KindOf(routes.Root), allowed.Get("kinds").Items()
	switch {
	case kind == surroundings.TLSRoute && path.tls() == "":
		return refusal("has the protocol TCP, and does not accept "+routes.label(), "use a TCPRoute, or set the listener's protocol to TLS")
	case kind == surroundings.TCPRoute && path.tls() == passthrough:
		return refusal("passes TLS through, and does not accept "+routes.label(), "use a TLSRoute")
	case len(kinds) > 0 && !slices.ContainsFunc(kinds, func(one *document.Node) bool { return refersTo(one, kind) }):
		return refusal("does not allow the kind "+kind.Name, "add "+kind.Name+" to its allowedRoutes.kinds")
	}
	own, _, _ := strings.Cut(path.gatewayName, "/")
	admitted := mesh.AnswerOf(own == routes.Namespace)
	switch from := allowed.At("namespaces", "from").Text(); {
	case from == "All":
		admitted = mesh.Yes
	case from == "Selector":
		admitted = t.namespaceLabels(ctx, routes.Namespace).Match(allowed.At("namespaces", "selector"))
	case own != routes.Namespace && routes.Namespace == "":
		admitted = mesh.Unknown
	}
	switch {
	case admitted == mesh.No:
		return refusal("does not allow routes from namespace "+routes.Namespace, "select that namespace in its allowedRoutes.namespaces")
	case admitted == mesh.Unknown:
		return unknown(fmt.Sprintf("%s may not allow routes from %s; add that Namespace with --context-file", listener, displayNamespace(routes.Namespace)), path.gateway, allowed)
	case kind == surroundings.TLSRoute && path.tls() != passthrough:
		return unknown(listener+" terminates TLS, and support for a TLSRoute there depends on Istio's version; use a TCPRoute, or tls.mode Passthrough", path.gateway, path.server)
	default:
		return outcome{}
	}
}

// checkManaged returns unknown for a Gateway that Istio does not deploy.
func (w *IngressPath) checkManaged() outcome {
	if !w.isGatewayAPI() {
		return outcome{}
	}
	label, class := "Gateway "+nameOf(w.gateway)+" of "+w.routes.label(), w.gateway.Root.At("spec", "gatewayClassName")
	addresses := w.gateway.Root.At("spec", "addresses").Items()
	switch {
	case class.Text() != "istio":
		return unknown(fmt.Sprintf("%s has the class %s, and only istio is evaluated; test it with a Kafka client", label, class.Text()), w.gateway, class)
	case len(addresses) > 1, len(addresses) == 1 && cmp.Or(addresses[0].Get("type").Text(), "IPAddress") != "IPAddress":
		return unknown(label+" is deployed manually, which is not evaluated; test it with a Kafka client", w.gateway, addresses[0])
	default:
		return outcome{}
	}
}

// managedPod returns the pods that Istio deploys for the path's Gateway.
func (w *IngressPath) managedPod() *End {
	namespace, name, _ := strings.Cut(w.gatewayName, "/")
	root := w.gateway.Root
	inherited := cmp.Or(root.At("spec", "infrastructure", "labels"), root.At("metadata", "labels"))
	labels := document.View(slices.Concat([]*document.Node{
		document.NewString(name).WithKey(gatewayNameLabel),
		document.NewString("istio").WithKey("gateway.networking.k8s.io/gateway-class-name"),
		document.NewString("istio.io-gateway-controller").WithKey("gateway.istio.io/managed"),
	}, inherited.Entries())...)
	account := cmp.Or(root.At("metadata", "annotations", "gateway.istio.io/service-account").Text(), name+"-istio")
	return asGateway(w.gateway, document.View(
		document.View(labels.WithKey("labels")).WithKey("metadata"),
		document.View(document.NewString(account).WithKey("serviceAccountName")).WithKey("spec"),
	), namespace)
}

// gatewayAuthorizer is like authorizerOf, and adds the policies whose targetRefs name the pod's Gateway.
func (t *Tracer) gatewayAuthorizer(ctx context.Context, pod *End) *authorizer {
	selected, name := t.authorizerOf(ctx, pod), pod.labels().Get(gatewayNameLabel).Text()
	if name == "" {
		return selected
	}
	all := &authorizer{complete: selected.complete}
	for _, namespace := range t.scopesOf(ctx, pod) {
		for _, object := range t.selecting(ctx, surroundings.AuthorizationPolicy, namespace, pod.labels()) {
			spec := object.Root.Get("spec")
			targeted := namespace == pod.Object.Namespace && slices.ContainsFunc(append(slices.Clip(spec.Get("targetRefs").Items()), spec.Get("targetRef")), func(ref *document.Node) bool {
				return refersTo(ref, surroundings.KubernetesGateway) && ref.Get("name").Text() == name
			})
			if dryRun, _ := strconv.ParseBool(object.Root.At("metadata", "annotations", "istio.io/dry-run").Text()); !dryRun && (targeted || !targetsGateway(object)) {
				all.add(cached(t.policies, object.Root, func() *policy { return newPolicy(object, namespace) }))
				all.doubt.worsen(t.checkFields(object))
			}
		}
	}
	return all
}

func (w *IngressPath) backendNamespace() string {
	return cmp.Or(w.to.Get("namespace").Text(), w.routes.Namespace)
}

// checkBackendRef returns the zero outcome if the route's backend is a Service that it may refer to.
func (c *Connection) checkBackendRef(ctx context.Context) outcome {
	routes, ref, namespace := c.path.routes, c.path.to, c.path.backendNamespace()
	failure := outcome{Hop: Hop{Answer: mesh.No, Code: verdict.LinkNoRoute, Message: routes.label(), In: routes.Object, Node: ref}}
	switch {
	case ref == nil:
		failure.because, failure.fix = routes.label()+" has no backend with a weight", "add a Service to its backendRefs"
		return failure
	case !refersTo(ref, surroundings.Service):
		return unknown(routes.label()+" has a backend that is not a Service, which is not evaluated; test it with a Kafka client", routes.Object, ref)
	case portNumber(ref) == 0:
		failure.because, failure.fix = routes.label()+" names no port of its backend", "set port in its backendRefs"
		return failure
	case namespace == routes.Namespace:
		return outcome{}
	}
	grants, complete := c.world.state.Objects(ctx, surroundings.ReferenceGrant, namespace)
	if slices.ContainsFunc(grants, c.path.isGrantedBy) {
		return outcome{}
	}
	failure.because = fmt.Sprintf("no ReferenceGrant in namespace %s lets %s refer to Service %s", namespace, routes.label(), ref.Get("name").Text())
	failure.fix = fmt.Sprintf("add a ReferenceGrant to namespace %s, from %ss in namespace %s to that Service", namespace, routes.Root.Get("kind").Text(), routes.Namespace)
	switch {
	case routes.Namespace == "":
		return unknown(failure.because+", unless it is in that namespace; set --namespace", routes.Object, ref)
	case !complete:
		return unknown(failure.because+"; if one exists, add it with --context-file", routes.Object, ref)
	}
	failure.doubt(c.gap(ctx, surroundings.ReferenceGrant, nil, namespace))
	return failure
}

// isGrantedBy reports whether a ReferenceGrant lets the path's route refer to its backend.
func (w *IngressPath) isGrantedBy(grant surroundings.Object) bool {
	return slices.ContainsFunc(grant.Root.At("spec", "from").Items(), func(from *document.Node) bool {
		return refersTo(from, surroundings.KindOf(w.routes.Root)) && from.Get("namespace").Text() == w.routes.Namespace
	}) && slices.ContainsFunc(grant.Root.At("spec", "to").Items(), func(to *document.Node) bool {
		name := to.Get("name").Text()
		return refersTo(to, surroundings.Service) && (name == "" || name == w.to.Get("name").Text())
	})
}
