package strimzi

import (
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/surroundings"
)

// RESTAPI is what the Cluster Operator creates for the REST API of a KafkaConnect or KafkaMirrorMaker2.
type RESTAPI struct {
	Port int
	// Managed is true if the operator calls the API to manage the connectors. Policies then holds the
	// NetworkPolicy that admits only the operator and the workers.
	Managed  bool
	Policies []surroundings.Object
	// Selector has the labels of the workers' pods.
	Selector *document.Node
	Service  surroundings.Object
}

// RESTAPI describes that of a resource with a group of Connect workers.
//
// Source: KafkaConnectCluster.java of strimzi/strimzi-kafka-operator.
func (m *Model) RESTAPI(ctx context.Context, around surroundings.Surroundings) *RESTAPI {
	workers := m.Groups[0].Component
	api := &RESTAPI{Port: connectPort, Managed: m.managesConnectors(workers), Selector: m.Selector(workers)}
	api.Service = m.Service(m.name(workers)+"-api", document.View(), m.Selector(workers), false, operated.Port{Name: "rest-api", Number: connectPort})
	if api.Managed && m.generatesPolicies(ctx, around) {
		api.Policies = append(api.Policies, m.networkPolicy(workers, ingressRule(connectPort, m.peer(workers), operatorPeer())))
	}
	return api
}

func (m *Model) managesConnectors(component operated.Component) bool {
	return component == MirrorMaker || component == Connect && m.Resource.Root.At("metadata", "annotations", "strimzi.io/use-connector-resources").Text() == "true"
}

// WorkerPort returns the port of the REST API if a pod belongs to a KafkaConnect or KafkaMirrorMaker2, and otherwise 0.
func WorkerPort(pod *document.Node) int {
	if kind := pod.At("metadata", "labels", kindLabel).Text(); kind == surroundings.StrimziConnect.Name || kind == surroundings.StrimziMirrorMaker.Name {
		return connectPort
	}
	return 0
}
