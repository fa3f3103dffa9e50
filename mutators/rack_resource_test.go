package mutators

import (
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

const (
	rackTemplate = "template: {pod: {metadata: {annotations: {sluice.dev/rack: enforce}}}}"
	variableRack = "rack: {type: environment-variable, envVarName: ZONE}, "
	topologyRack = "rack: {topologyKey: topology.kubernetes.io/zone}, "
)

func rackPool(cluster, role string) string {
	return "{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: a, labels: {strimzi.io/cluster: " + cluster + "}}, " +
		"spec: {roles: [" + role + "], " + rackTemplate + "}}"
}

func TestAKafkaResourceWithARackGetsTheReplicaSelector(t *testing.T) {
	for _, test := range []struct{ name, kafka, state, want string }{
		{"rack from a variable", variableRack + rackTemplate, "", selectorClass},
		{"rack from the node label", topologyRack + "config: {a: b}, " + rackTemplate, "", selectorClass},
		{"requested by a broker pool", variableRack, rackPool("shop", "broker"), selectorClass},
		{"requested by a controller pool", variableRack, rackPool("shop", "controller"), ""},
		{"requested by another cluster's pool", variableRack, rackPool("other", "broker"), ""},
		{"own selector", variableRack + "config: {replica.selector.class: com.example.Nearest}, " + rackTemplate, "", "com.example.Nearest"},
		{"config is not a mapping", variableRack + "config: text, " + rackTemplate, "", ""},
		{"no rack", rackTemplate, rackPool("shop", "broker"), ""},
		{"not requested", topologyRack, "", ""},
		{"shadow mode", variableRack + strings.Replace(rackTemplate, "enforce", "shadow", 1), "", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			root := documenttest.Parse(t, "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: shop}, spec: {kafka: {"+test.kafka+"}}}")
			state, s := documents(t, test.state), settings.Default()
			Resource(t.Context(), operators.ReadResource(root), root, document.NewEditor(root), &s, state, "streams", "")
			if got := root.At("spec", "kafka", "config", selectorProperty).Text(); got != test.want {
				t.Errorf("the selector is %q, want %q", got, test.want)
			}
			again := document.NewEditor(root)
			if Resource(t.Context(), operators.ReadResource(root), root, again, &s, state, "streams", ""); len(again.Operations()) > 0 {
				t.Errorf("a second run changes %v", again.Operations())
			}
		})
	}
}

func TestUnsupportedResourceReportsTheReplicaSelector(t *testing.T) {
	const confluent = "{apiVersion: platform.confluent.io/v1beta1, kind: Kafka, metadata: {name: k}, spec: {podTemplate: {annotations: {sluice.dev/rack: enforce}}, " +
		"rackAssignment: {nodeLabels: [topology.kubernetes.io/zone]}"
	const koperator = "{apiVersion: kafka.banzaicloud.io/v1beta1, kind: KafkaCluster, metadata: {name: k}, spec: {rackAwareness: {labels: [topology.kubernetes.io/zone]}, " +
		"brokerConfigGroups: {default: {brokerAnnotations: {sluice.dev/rack: enforce}}}"
	for resource, want := range map[string]bool{
		rackPool("shop", "broker"): true,
		confluent + "}}":           true,
		koperator + "}}":           true,
		confluent + ", configOverrides: {server: [replica.selector.class=a.B]}}}": false,
		koperator + ", readOnlyConfig: replica.selector.class=a.B}}":              false,
	} {
		_, _, skips := mutateResource(t, resource, settings.Default())
		reported := slices.ContainsFunc(skips, func(skip Skip) bool { return strings.Contains(skip.Message, selectorProperty) })
		if reported != want || slices.ContainsFunc(skips, func(skip Skip) bool { return skip.Reason == verdict.RackNoRoute }) {
			t.Errorf("%s: %v", resource, skips)
		}
	}
}
