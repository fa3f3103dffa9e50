package companions

import (
	"context"
	"slices"
	"strconv"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// OfResource returns the companions of an operator's resource: the mesh policies of a Kafka
// cluster, and the routes for external clients if they are requested.
func OfResource(ctx context.Context, resource *operators.Resource, object verdict.Object, inputs Inputs) Companions {
	if s := (&generator{workload: &workload.Workload{Object: object, Root: resource.Root}, inputs: inputs}); s.restAPI(ctx) {
		return s.Companions
	}
	policies, routes := policiesOf(ctx, resource, object, inputs), routesOf(ctx, resource, object, inputs)
	return Companions{append(policies.Missing, routes.Missing...), append(policies.Left, routes.Left...), policies.Withheld}
}

// routesOf generates the objects that route external clients to the brokers.
func routesOf(ctx context.Context, resource *operators.Resource, object verdict.Object, inputs Inputs) Companions {
	at := slices.IndexFunc(resource.Parts, func(part operators.Part) bool { return part.Role == catalogue.Broker && part.Owner() != nil })
	if at < 0 || surroundings.KindOf(resource.Root) == surroundings.StrimziNodePool { // the listeners are in the Kafka resource
		return Companions{}
	}
	part := &resource.Parts[at]
	s := &generator{workload: &workload.Workload{Object: object, Root: resource.Root}, inputs: inputs}
	if wantsOtherNetworks(inputs) {
		s.omit(verdict.CompanionOneNetwork, part.Node, "%s: %s", otherNetworksSkipped, workload.OperatorListens(part.Owner()))
	}
	annotation := part.Node.At(part.Annotations...).Get(workload.ExposeAnnotation)
	to, ok := s.requestedExposure(annotation)
	if !ok {
		return s.Companions
	}
	near := part.Node
	if annotation != nil {
		near = annotation
	}
	listener := operators.FindExposed(resource.Root, to.Host)
	switch {
	case listener == nil && operators.TakesListener(resource.Root):
		s.omit(verdict.CompanionNotExposed, near, "external access skipped: the brokers have no external listener yet. Add %s: %s to %s, and sluice inject will add one",
			workload.ExposeAnnotation, to, part.Owner().Annotations)
	case listener == nil:
		s.omit(verdict.CompanionOperator, near, "external access skipped: %s", workload.OperatorListens(part.Owner()))
	case !listener.TLS:
		s.omitWithoutTLS(listener.Node, listener.Name)
	case !listener.Asks:
		s.omitUnauthenticated(listener.Node, listener.Name)
	case object.Namespace == "":
		s.omit(verdict.CompanionMeshUnknown, resource.Root, "external access skipped: the brokers' namespace is unknown; set --namespace")
	default:
		s.outside = exposed{to, &workload.OutsideListener{Name: listener.Name, Port: listener.Port}}
		s.routeOperated(ctx, listener)
	}
	return s.Companions
}

// routeOperated generates the routes to an operator's external listener.
func (s *generator) routeOperated(ctx context.Context, listener *operators.ExternalListener) {
	s.labels = listener.Selector(s.namespace())
	s.workload.Pod = document.View(document.View(s.labels.WithKey("labels")).WithKey("metadata"))
	brokers, service, settled := listener.Brokers(ctx, s.namespace(), s.inputs)
	if len(brokers) == 0 {
		s.omit(verdict.CompanionNotExposed, listener.Node, "external access skipped: the manifests do not show which brokers exist; add the KafkaNodePools with --context-file")
		return
	}
	to := backends{any: service, each: brokers, made: service != ""}
	if !to.made {
		to.any = s.workload.Object.Name + "-outside"
		for i := range to.each {
			to.each[i].Service = to.each[i].Pod + "-outside"
		}
	}
	if _, routed := s.route(ctx, to); !routed {
		return
	}
	if !settled {
		s.omit(verdict.CompanionOperator, listener.Node, "the routes assume the node IDs that Strimzi assigns in a new cluster. For a running cluster, pass its KafkaNodePools from kubectl get -o yaml with --context-file")
	}
	port := strconv.Itoa(s.outside.port())
	if surroundings.KindOf(s.workload.Root) != surroundings.StrimziKafka && !s.hasPolicy(ctx, []string{port}, s.gatewayPolicyName()) { // policiesOf covers its ports
		s.omit(verdict.CompanionOperator, listener.Node, "AuthorizationPolicy skipped for port %s: cannot determine whether the gateway reaches an operator's pods over Istio mTLS. The listener itself authenticates clients", port)
	}
}
