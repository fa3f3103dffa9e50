package mutators

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// resourceExpose is Expose for an operator's resource: the listener is added where the operator takes it from.
type resourceExpose struct{ part *resourcePart }

func (resourceExpose) Name() string { return Expose{}.Name() }

func (r resourceExpose) Mutate(ctx context.Context, review *Review) {
	if asked, _ := review.annotation(workload.ExposeAnnotation); asked != nil && r.part.Role == catalogue.Broker && r.part.Owner() != nil {
		review.mode(ctx, ModeAnnotation).run(ctx, review, resourceExposing{r})
	}
}

// resourceExposing is resourceExpose where somebody has asked for it.
type resourceExposing struct{ resourceExpose }

// outsideName is the name of the listener in a resource. Strimzi takes small letters and digits alone.
const outsideName = "outside"

func (r resourceExposing) Mutate(ctx context.Context, review *Review) {
	to, near, ok := exposure(review)
	if !ok {
		return
	}
	if there := operators.FindExposed(r.part.root, to.Host); there != nil {
		review.skip(verdict.ExposeAlready, there.Node, fmt.Sprintf("listener %s is for clients outside already, and advertises names below %s", there.Name, to.Host))
		return
	}
	var listener *document.Node
	var list []string
	var found *hindrance
	var caveat string
	switch surroundings.KindOf(r.part.root) {
	case surroundings.StrimziKafka:
		list = []string{"listeners"}
		if listener, found = r.strimzi(to); found == nil {
			caveat, found = r.strimziSupports(ctx, review, listener, to)
		}
	case operators.ConfluentKafka:
		list = []string{"listeners", "custom"}
		listener, found = r.confluent(to)
	default:
		found = &hindrance{verdict.ExposeOperator, script.At(near), workload.OperatorListens(r.part.Owner())}
	}
	if found != nil {
		review.skipAt(found.why, found.near, "no listener for clients outside was added: "+found.message)
		return
	}
	port, _ := listener.Get("port").Int()
	review.change(verdict.ExposeAdded, r.part.nearest(list), r.part.Node.PathBelow(r.part.root, list...),
		fmt.Sprintf("the brokers now have a listener for clients outside, on port %d%s", port, caveat), func(*document.Editor) {
			if there := r.part.Node.At(list...); there != nil && there.Kind == document.Sequence {
				r.part.editor.Append(there, listener)
				return
			}
			last := len(list) - 1
			r.part.set(list[:last], list[last], document.NewSequence(listener))
		})
}

// strimzi describes the listener as Strimzi takes it. The operator makes a Service for each broker, and writes the
// names into their certificates.
//
// Sources: ListenersValidator.java and GenericKafkaListenerConfiguration.java of strimzi/strimzi-kafka-operator.
func (r resourceExposing) strimzi(to workload.Exposure) (*document.Node, *hindrance) {
	listeners := r.part.Node.Get("listeners")
	if listeners == nil || listeners.Kind != document.Sequence {
		return nil, &hindrance{verdict.ExposeUnknownValue, script.At(r.part.nearest([]string{"listeners"})), "spec.kafka.listeners is no list of listeners"}
	}
	if taken := named(listeners, outsideName); taken != nil {
		return nil, takenBy(taken, to)
	}
	taken := map[int]bool{9404: true, 9999: true} // of the operator's metrics and JMX
	login := "tls"
	for _, one := range listeners.Items() {
		port, _ := one.Get("port").Int()
		taken[int(port)] = true
		if asks := one.At("authentication", "type").Text(); asks == "scram-sha-512" || asks == "tls" {
			login = asks // by which its clients have an account already
		}
	}
	port := to.Port
	if port < clientPort || taken[port] {
		port = freePort(taken)
	}
	configuration := []any{"bootstrap", mapping("alternativeNames", texts(to.Host)), "advertisedHostTemplate", to.Of("{nodePodName}")}
	if port != to.Port {
		configuration = append(configuration, "advertisedPortTemplate", strconv.Itoa(to.Port))
	}
	return mapping("name", outsideName, "port", document.NewNumber(int64(port)), "type", "cluster-ip", "tls", document.NewBool(true),
		"authentication", mapping("type", login), "configuration", mapping(configuration...)), nil
}

// strimziSupports checks that the operator's CRD has the listener's fields. If its version is unknown,
// the listener is written with a caveat: kubectl rejects an unknown field, so nothing that runs breaks.
func (r resourceExposing) strimziSupports(ctx context.Context, review *Review, listener *document.Node, to workload.Exposure) (caveat string, found *hindrance) {
	version := strimzi.InferVersion(ctx, r.part.root, review.Namespace, review.Surroundings)
	if host := version.HostTemplate; host.Answer == mesh.No {
		return "", &hindrance{verdict.ExposeNoRoute, script.At(host.Node), "advertisedHostTemplate needs Strimzi 0.44, but " + host.Evidence + "; upgrade Strimzi first"}
	}
	support, requirement := version.HostTemplate, "advertisedHostTemplate needs Strimzi 0.44"
	if listener.At("configuration", "advertisedPortTemplate") != nil {
		support, requirement = version.PortTemplate, "advertisedPortTemplate needs Strimzi 1.0"
		// Strimzi 1.0 serves only v1.
		if apiVersion := r.part.root.Get("apiVersion"); !strings.HasSuffix(apiVersion.Text(), "/v1") {
			support = strimzi.Support{Answer: mesh.No, Evidence: "the apiVersion is " + apiVersion.Text()}
		}
	}
	switch support.Answer {
	case mesh.Yes:
		return "", nil
	case mesh.No:
		port, _ := listener.Get("port").Int()
		return "", &hindrance{verdict.ExposeNoRoute, script.At(r.part.Node.Get("listeners")), fmt.Sprintf(
			"%s, but %s. Without it brokers advertise the listener's own port, which cannot be %d; use a free gateway port from %d up, as in %s:%d",
			requirement, support.Evidence, to.Port, clientPort, to.Host, port)}
	default:
		return fmt.Sprintf("; %s, and the operator's version is unknown. %s", requirement, strings.TrimSuffix(support.Remedy, ".")), nil
	}
}

// offsetAnnotation shifts the numbers of the brokers of Confluent's operator.
const offsetAnnotation = "platform.confluent.io/broker-id-offset"

// confluent describes the listener as Confluent for Kubernetes takes it.
//
// Source: https://docs.confluent.io/operator/current/co-statichostbased.html.
func (r resourceExposing) confluent(to workload.Exposure) (*document.Node, *hindrance) {
	spec, custom := r.part.Node, r.part.Node.At("listeners", "custom")
	offset := r.part.root.At("metadata", "annotations", offsetAnnotation)
	switch taken := named(custom, outsideName); {
	case taken != nil:
		return nil, takenBy(taken, to)
	case spec.Get("tls") == nil:
		return nil, &hindrance{verdict.ExposeNoTLS, script.At(spec), "the Kafka has no certificate for it (spec.tls), and the gateway passes on the TLS of clients"}
	case offset != nil:
		return nil, &hindrance{verdict.ExposeUnknownValue, script.At(offset), "the numbers of the brokers have an offset, and nobody says whether their names outside have it, too"}
	}
	taken := map[int]bool{}
	for _, one := range custom.Items() {
		port, _ := one.Get("port").Int()
		taken[int(port)] = true
	}
	return mapping("name", outsideName, "port", document.NewNumber(int64(freePort(taken))), "tls", mapping("enabled", document.NewBool(true)),
		"authentication", mapping("type", "mtls"), "externalAccess", mapping("type", "staticForHostBasedRouting", "staticForHostBasedRouting", mapping(
			"domain", to.Host, "port", document.NewNumber(int64(to.Port)), "brokerPrefix", workload.Identify(r.part.root).Name+"-"))), nil
}

// clientPort is the first that operators let listeners for clients have, and exposedPort the first of which theirs for
// clients outside is chosen.
const (
	clientPort  = 9092
	exposedPort = 9094
)

func freePort(taken map[int]bool) int {
	port := exposedPort
	for taken[port] {
		port++
	}
	return port
}

func takenBy(listener *document.Node, to workload.Exposure) *hindrance {
	return &hindrance{verdict.ExposeNameTaken, script.At(listener), fmt.Sprintf("there is a listener %s already, which advertises another name than %s", outsideName, to.Of("POD"))}
}
