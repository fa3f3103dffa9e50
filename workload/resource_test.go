package workload_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/operators"
)

func TestThePartsOfAnOperatorsResourceAreRead(t *testing.T) {
	const strimzi, koperator, confluent = "kafka.strimzi.io/v1beta2, kind: ", "kafka.banzaicloud.io/v1beta1, kind: ", "platform.confluent.io/v1beta1, kind: "
	for _, test := range []struct{ name, object, want string }{
		{"Strimzi's Kafka", strimzi + "Kafka, spec: {kafka: {}, zookeeper: {}, cruiseControl: {}}", "broker, zookeeper, cruise-control"},
		{"a Strimzi Kafka with node pools", strimzi + "Kafka, spec: {kafka: {}}", "broker"},
		{"a pool of brokers with a template", strimzi + "KafkaNodePool, spec: {roles: [broker], template: {pod: {}}}", "broker"},
		{"a combined pool", strimzi + "KafkaNodePool, spec: {roles: [broker, controller], template: {pod: {}}}", "broker+controller"},
		{"a pool of controllers without a template", strimzi + "KafkaNodePool, spec: {roles: [controller]}", "controller+controller inherited"},
		{"a pool whose template is not about pods", strimzi + "KafkaNodePool, spec: {roles: [broker], template: {kafkaContainer: {}}}", "broker inherited"},
		{"a pool whose template is null", strimzi + "KafkaNodePool, spec: {roles: [broker], template: null}", "broker inherited"},
		{"Connect", strimzi + "KafkaConnect, spec: {}", "connect"},
		{"pravega's", "zookeeper.pravega.io/v1beta1, kind: ZookeeperCluster, spec: {}", "zookeeper"},
		{"Koperator's group, and a broker without one", koperator + "KafkaCluster, spec: {brokerConfigGroups: {a: {}}, brokers: [{id: 0, brokerConfigGroup: a}, {id: 1, brokerConfig: {}}]}", "broker, broker"},
		{"a broker that overrides its group", koperator + "KafkaCluster, spec: {brokerConfigGroups: {a: {}}, brokers: [{id: 0, brokerConfigGroup: a, brokerConfig: {brokerAnnotations: {proxy.istio.io/config: '{}'}}}]}", "broker, broker"},
		{"a broker that adds to its group", koperator + "KafkaCluster, spec: {brokerConfigGroups: {a: {}}, brokers: [{id: 0, brokerConfigGroup: a, brokerConfig: {brokerAnnotations: {a: b}}}]}", "broker"},
		{"Confluent's controllers", confluent + "KRaftController, spec: {}", "controller+controller"},
		{"no spec", confluent + "Kafka", ""},
		{"a spec that is a string", confluent + "Kafka, spec: x", ""},
		{"malformed brokers", koperator + "KafkaCluster, spec: {brokers: [x, null, [y]], brokerConfigGroups: {a: null}}", ""},
		{"another kind", strimzi + "KafkaTopic, spec: {}", ""},
		{"another group's Kafka", "example.com/v1, kind: Kafka, spec: {kafka: {}}", ""},
		{"no group", "v1, kind: Kafka, spec: {kafka: {}}", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			resource := operators.ReadResource(documenttest.Parse(t, "{apiVersion: "+test.object+"}"))
			var got []string
			if resource != nil {
				for _, part := range resource.Parts {
					text := string(part.Role)
					if part.Controller {
						text += "+controller"
					}
					if part.Inherited {
						text += " inherited"
					}
					got = append(got, text)
				}
			}
			if text := strings.Join(got, ", "); text != test.want {
				t.Errorf("got %q, want %q", text, test.want)
			}
		})
	}
}

func TestThePartsOfAResourceAreBounded(t *testing.T) {
	var brokers []string
	for i := range 1000 {
		brokers = append(brokers, fmt.Sprintf("{id: %d, brokerConfig: {}}", i))
	}
	resource := operators.ReadResource(documenttest.Parse(t, "{apiVersion: kafka.banzaicloud.io/v1beta1, kind: KafkaCluster, spec: {brokers: ["+strings.Join(brokers, ",")+"]}}"))
	if len(resource.Parts) != 256 {
		t.Errorf("%d parts", len(resource.Parts))
	}
}

func TestPartProperty(t *testing.T) {
	const pravega, confluent = "zookeeper.pravega.io/v1beta1, kind: ZookeeperCluster, spec: ", "platform.confluent.io/v1beta1, kind: Zookeeper, spec: "
	for object, want := range map[string]string{
		pravega + "{}": "", pravega + "{config: x}": "",
		pravega + "{config: {quorumListenOnAllIPs: true}}":                                                       "true",
		pravega + "{config: {quorumListenOnAllIPs: 'True'}}":                                                     "True",
		confluent + "{configOverrides: {server: [a=b, quorumListenOnAllIPs = true]}}":                            "true",
		confluent + "{configOverrides: {server: [quorumListenOnAllIPs=true, quorumListenOnAllIPs=false, null]}}": "false",
		confluent + "{configOverrides: {server: quorumListenOnAllIPs=true}}":                                     "",
	} {
		part := operators.ReadResource(documenttest.Parse(t, "{apiVersion: "+object+"}")).Parts[0]
		if node, value := part.Property("quorumListenOnAllIPs"); value != want || (node == nil) != (want == "") {
			t.Errorf("%s: %q", object, value)
		}
	}
}

// Every operator entry in the catalogue names a resource that package operators can read.
func TestEachOwnersResourceIsRead(t *testing.T) {
	groups := []string{"kafka.strimzi.io", "zookeeper.pravega.io", "kafka.banzaicloud.io", "platform.confluent.io"}
	for _, row := range catalogue.BuiltIn().Distributions() {
		if row.Owner == nil {
			continue
		}
		for kind := range strings.SplitSeq(row.Owner.Resource, " or ") {
			if !slices.ContainsFunc(groups, func(group string) bool {
				return operators.ReadResource(documenttest.Parse(t, "{apiVersion: "+group+"/v1, kind: "+kind+", spec: {kafka: {}, zookeeper: {}, brokers: [{}]}}")) != nil
			}) {
				t.Errorf("%s: %s is not read", row.Name, kind)
			}
		}
	}
}
