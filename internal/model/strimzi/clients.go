package strimzi

import (
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// ConnectorKind is the kind of a connector, which runs in the pods of a KafkaConnect.
var ConnectorKind = surroundings.Kind{Group: surroundings.StrimziConnect.Group, Name: "KafkaConnector"}

// ConnectorConfigs returns the config of each connector in a KafkaMirrorMaker2.
func ConnectorConfigs(resource *document.Node) (all []*document.Node) {
	for _, mirror := range resource.At("spec", "mirrors").Items() {
		for _, connector := range []string{"sourceConnector", "checkpointConnector", "heartbeatConnector"} {
			if config := mirror.At(connector, "config"); config != nil {
				all = append(all, config)
			}
		}
	}
	return all
}

// Upstream is a Kafka cluster that Connect, MirrorMaker 2 or the bridge is a client of.
type Upstream struct {
	// Alias is MirrorMaker's name for the cluster; empty for the others.
	Alias     string
	Bootstrap string
	// User is the SASL user name, and Secret holds the password or the client certificate.
	User, Secret string
	// Node holds the settings for the cluster.
	Node *document.Node
}

// Upstreams returns the clusters that a resource connects to; none for a Kafka resource.
//
// Sources: KafkaConnectSpec, KafkaMirrorMaker2Spec and KafkaBridgeSpec of
// strimzi/strimzi-kafka-operator.
func Upstreams(resource *document.Node) (all []Upstream) {
	spec := resource.Get("spec")
	var clusters []*document.Node
	switch surroundings.KindOf(resource) {
	case surroundings.StrimziConnect, surroundings.StrimziBridge:
		clusters = append(clusters, spec)
	case surroundings.StrimziMirrorMaker:
		// spec.clusters is the form of API v1beta2.
		clusters = append(slices.Clone(spec.Get("clusters").Items()), spec.Get("target"))
		for _, mirror := range spec.Get("mirrors").Items() {
			clusters = append(clusters, mirror.Get("source"))
		}
	}
	for _, cluster := range clusters {
		if cluster == nil {
			continue
		}
		authentication := cluster.Get("authentication")
		secret := authentication.At("certificateAndKey", "secretName")
		if secret == nil {
			secret = authentication.At("passwordSecret", "secretName")
		}
		all = append(all, Upstream{cluster.Get("alias").Text(), cluster.Get("bootstrapServers").Text(), authentication.Get("username").Text(), secret.Text(), cluster})
	}
	return all
}
