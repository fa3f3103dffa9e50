package mutators

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// resourceExpose is Expose for a custom resource. It adds the listener to the resource's own
// listener list.
type resourceExpose struct{ part *resourcePart }

func (resourceExpose) Name() string { return Expose{}.Name() }

func (r resourceExpose) Mutate(ctx context.Context, review *Review) {
	if asked, _ := review.annotation(workload.ExposeAnnotation); asked != nil && r.part.Role == catalogue.Broker && r.part.Owner() != nil {
		review.mode(ctx, ModeAnnotation).run(ctx, review, enabledResourceExpose{r})
	}
}

// enabledResourceExpose is resourceExpose for a part that has the annotation.
type enabledResourceExpose struct{ resourceExpose }

// externalListenerName is the listener's name in a resource. Strimzi allows only lowercase letters
// and digits.
const externalListenerName = "outside"

func (r enabledResourceExpose) Mutate(ctx context.Context, review *Review) {
	to, near, ok := exposure(review)
	if !ok {
		return
	}
	if there := operators.FindExposed(r.part.root, to.Host); there != nil {
		review.skip(verdict.ExposeAlready, there.Node, fmt.Sprintf("external listener %s already advertises hostnames under %s", there.Name, to.Host))
		return
	}
	var listener *document.Node
	var list []string
	var found *blocker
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
		found = &blocker{verdict.ExposeOperator, script.At(near), workload.OperatorListens(r.part.Owner())}
	}
	if found != nil {
		review.skipAt(found.why, found.near, "external listener not added: "+found.message)
		return
	}
	port, _ := listener.Get("port").Int()
	review.change(verdict.ExposeAdded, r.part.nearest(list), r.part.Node.PathBelow(r.part.root, list...),
		fmt.Sprintf("added an external listener to the brokers on port %d%s", port, caveat), func(*document.Editor) {
			if there := r.part.Node.At(list...); there != nil && there.Kind == document.Sequence {
				r.part.editor.Append(there, listener)
				return
			}
			last := len(list) - 1
			r.part.set(list[:last], list[last], document.NewSequence(listener))
		})
}

// strimzi builds the listener in Strimzi's format. The operator creates a Service per broker and
// adds the hostnames to the broker certificates.
//
// Sources: ListenersValidator.java and GenericKafkaListenerConfiguration.java in
// strimzi/strimzi-kafka-operator.
func (r enabledResourceExpose) strimzi(to workload.Exposure) (*document.Node, *blocker) {
	listeners := r.part.Node.Get("listeners")
	if listeners == nil || listeners.Kind != document.Sequence {
		return nil, &blocker{verdict.ExposeUnknownValue, script.At(r.part.nearest([]string{"listeners"})), "spec.kafka.listeners is not a list"}
	}
	if taken := named(listeners, externalListenerName); taken != nil {
		return nil, nameConflict(taken, to)
	}
	taken := map[int]bool{9404: true, 9999: true} // reserved for the operator's metrics and JMX
	login := "tls"
	for _, one := range listeners.Items() {
		port, _ := one.Get("port").Int()
		taken[int(port)] = true
		if asks := one.At("authentication", "type").Text(); asks == "scram-sha-512" || asks == "tls" {
			login = asks // clients already have credentials of this type
		}
	}
	port := to.Port
	if port < clientPort || taken[port] {
		port = freePort(taken)
	}
	configuration := []any{"bootstrap", mapping("alternativeNames", stringList(to.Host)), "advertisedHostTemplate", to.Of("{nodePodName}")}
	if port != to.Port {
		configuration = append(configuration, "advertisedPortTemplate", strconv.Itoa(to.Port))
	}
	return mapping("name", externalListenerName, "port", document.NewNumber(int64(port)), "type", "cluster-ip", "tls", document.NewBool(true),
		"authentication", mapping("type", login), "configuration", mapping(configuration...)), nil
}

// strimziSupports checks that the operator's CRD has the listener's fields. If its version is
// unknown, the listener is written with a caveat: kubectl rejects unknown fields, so a running
// cluster cannot break.
func (r enabledResourceExpose) strimziSupports(ctx context.Context, review *Review, listener *document.Node, to workload.Exposure) (caveat string, found *blocker) {
	version := strimzi.InferVersion(ctx, r.part.root, review.Namespace, review.Surroundings)
	if host := version.HostTemplate; host.Answer == mesh.No {
		return "", &blocker{verdict.ExposeNoRoute, script.At(host.Node), "advertisedHostTemplate needs Strimzi 0.44, but " + host.Evidence + "; upgrade Strimzi first"}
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
		return "", &blocker{verdict.ExposeNoRoute, script.At(r.part.Node.Get("listeners")), fmt.Sprintf(
			"%s, but %s. Without it brokers advertise the listener's own port, which cannot be %d; use a free gateway port from %d up, as in %s:%d",
			requirement, support.Evidence, to.Port, clientPort, to.Host, port)}
	default:
		return fmt.Sprintf("; %s, and the operator's version is unknown. %s", requirement, strings.TrimSuffix(support.Remedy, ".")), nil
	}
}

// offsetAnnotation offsets the broker IDs in Confluent for Kubernetes.
const offsetAnnotation = "platform.confluent.io/broker-id-offset"

// confluent builds the listener in the format of Confluent for Kubernetes.
//
// Source: https://docs.confluent.io/operator/current/co-statichostbased.html.
func (r enabledResourceExpose) confluent(to workload.Exposure) (*document.Node, *blocker) {
	spec, custom := r.part.Node, r.part.Node.At("listeners", "custom")
	offset := r.part.root.At("metadata", "annotations", offsetAnnotation)
	switch taken := named(custom, externalListenerName); {
	case taken != nil:
		return nil, nameConflict(taken, to)
	case spec.Get("tls") == nil:
		return nil, &blocker{verdict.ExposeNoTLS, script.At(spec), "the Kafka resource has no certificate (spec.tls), which brokers need because the gateway passes TLS through"}
	case offset != nil:
		return nil, &blocker{verdict.ExposeUnknownValue, script.At(offset), "the broker IDs have an offset, and it is unknown whether the external hostnames include it"}
	}
	taken := map[int]bool{}
	for _, one := range custom.Items() {
		port, _ := one.Get("port").Int()
		taken[int(port)] = true
	}
	return mapping("name", externalListenerName, "port", document.NewNumber(int64(freePort(taken))), "tls", mapping("enabled", document.NewBool(true)),
		"authentication", mapping("type", "mtls"), "externalAccess", mapping("type", "staticForHostBasedRouting", "staticForHostBasedRouting", mapping(
			"domain", to.Host, "port", document.NewNumber(int64(to.Port)), "brokerPrefix", workload.Identify(r.part.root).Name+"-"))), nil
}

// clientPort is the lowest port that operators allow for client listeners. The search for a free
// external port starts at exposedPort.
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

func nameConflict(listener *document.Node, to workload.Exposure) *blocker {
	return &blocker{verdict.ExposeNameTaken, script.At(listener), fmt.Sprintf("a listener named %s already exists and does not advertise %s", externalListenerName, to.Of("POD"))}
}
