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

// OfResource finds the companions of an operator's resource: the mesh policies of a Strimzi cluster,
// and the routes for external clients where they are requested.
func OfResource(ctx context.Context, resource *operators.Resource, object verdict.Object, around Inputs) Companions {
	policies, routes := ofStrimzi(ctx, resource, object, around), routesOf(ctx, resource, object, around)
	return Companions{append(policies.Missing, routes.Missing...), append(policies.Left, routes.Left...)}
}

// routesOf finds the objects that route clients outside the mesh to the brokers.
func routesOf(ctx context.Context, resource *operators.Resource, object verdict.Object, around Inputs) Companions {
	at := slices.IndexFunc(resource.Parts, func(part operators.Part) bool { return part.Role == catalogue.Broker && part.Owner() != nil })
	if at < 0 || surroundings.KindOf(resource.Root) == surroundings.StrimziNodePool { // whose Kafka has the listeners
		return Companions{}
	}
	part := &resource.Parts[at]
	s := &search{workload: &workload.Workload{Object: object, Root: resource.Root}, around: around}
	annotation := part.Node.At(part.Annotations...).Get(workload.ExposeAnnotation)
	to, ok := s.asked(annotation)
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
		s.leave(verdict.CompanionNotExposed, near, "nothing is written for clients outside: the brokers have no listener for them yet. Write %s: %s into %s, and sluice inject adds one",
			workload.ExposeAnnotation, to, part.Owner().Annotations)
	case listener == nil:
		s.leave(verdict.CompanionOperator, near, "nothing is written for clients outside: %s", workload.OperatorListens(part.Owner()))
	case !listener.TLS:
		s.notByName(listener.Node, listener.Name)
	case !listener.Asks:
		s.forStrangers(listener.Node, listener.Name)
	case object.Namespace == "":
		s.leave(verdict.CompanionMeshUnknown, resource.Root, "nothing is written for clients outside: the namespace of the brokers is not known; name it with --namespace")
	default:
		s.outside = exposed{to, &workload.OutsideListener{Name: listener.Name, Port: listener.Port}}
		s.operated(ctx, listener)
	}
	return s.Companions
}

// operated writes the way to the brokers behind a listener.
func (s *search) operated(ctx context.Context, listener *operators.ExternalListener) {
	s.labels = listener.Selector(s.namespace())
	s.workload.Pod = document.View(document.View(s.labels.WithKey("labels")).WithKey("metadata"))
	brokers, service, settled := listener.Brokers(ctx, s.namespace(), s.around)
	if len(brokers) == 0 {
		s.leave(verdict.CompanionNotExposed, listener.Node, "nothing is written for clients outside: the files do not show which brokers there are; give the KafkaNodePools with --context")
		return
	}
	to := ends{any: service, each: brokers, made: service != ""}
	if !to.made {
		to.any = s.workload.Object.Name + "-outside"
		for i := range to.each {
			to.each[i].Service = to.each[i].Pod + "-outside"
		}
	}
	if _, led := s.route(ctx, to); !led {
		return
	}
	if !settled {
		s.leave(verdict.CompanionOperator, listener.Node, "the routes are for brokers with the numbers that Strimzi gives those of a new cluster. If it runs already, give its KafkaNodePools with --context as kubectl get -o yaml writes them")
	}
	port := strconv.Itoa(s.outside.port())
	if surroundings.KindOf(s.workload.Root) != surroundings.StrimziKafka && !s.decided(ctx, []string{port}) { // ofStrimzi covers its ports
		s.leave(verdict.CompanionOperator, listener.Node, "no AuthorizationPolicy is written for port %s: Sluice cannot see whether the gateway reaches an operator's pods by the mesh's mTLS. The listener itself asks clients who they are", port)
	}
}
