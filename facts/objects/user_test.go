package objects_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
)

const (
	kafkaOfStrimzi = "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: events, namespace: streams}, spec: {kafka: {}, entityOperator: {topicOperator: {}, userOperator: {}}}}"
	userOfStrimzi  = "{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: checkout, namespace: shop, labels: {strimzi.io/cluster: events}}, spec: {}}"

	clusterOfKoperator = "{apiVersion: kafka.banzaicloud.io/v1beta1, kind: KafkaCluster, metadata: {name: events, namespace: streams}, spec: {}}"
	topicOfKoperator   = "{apiVersion: kafka.banzaicloud.io/v1alpha1, kind: KafkaTopic, metadata: {name: orders, namespace: shop}, spec: {clusterRef: {name: events}, name: orders, partitions: 1, replicationFactor: 1}}"
)

func TestClusterInAnotherNamespace(t *testing.T) {
	elsewhere := func(manifest, from, to string) string {
		if !strings.Contains(manifest, from) {
			t.Fatalf("%q not found", from)
		}
		return strings.Replace(manifest, from, to, 1)
	}
	topicOfStrimzi := elsewhere(userOfStrimzi, "KafkaUser", "KafkaTopic")
	for _, test := range []struct{ name, manifest, state, want string }{
		{"Strimzi user", userOfStrimzi, kafkaOfStrimzi, "streams"},
		{"Strimzi topic", topicOfStrimzi, kafkaOfStrimzi, "streams"},
		{"same namespace as its cluster", userOfStrimzi, elsewhere(kafkaOfStrimzi, "streams", "shop"), ""},
		{"same namespace, with a second cluster elsewhere", userOfStrimzi, kafkaOfStrimzi + "\n---\n" + elsewhere(kafkaOfStrimzi, "streams", "shop"), ""},
		{"the namespace that the operator watches", userOfStrimzi, elsewhere(kafkaOfStrimzi, "userOperator: {}", "userOperator: {watchedNamespace: shop}"), ""},
		{"the namespace that the other operator watches", topicOfStrimzi, elsewhere(kafkaOfStrimzi, "userOperator: {}", "userOperator: {watchedNamespace: shop}"), "streams"},
		{"standalone operator", userOfStrimzi, elsewhere(kafkaOfStrimzi, ", userOperator: {}", ""), ""},
		{"another cluster", userOfStrimzi, elsewhere(kafkaOfStrimzi, "events", "logs"), ""},
		{"cluster without a namespace", userOfStrimzi, elsewhere(kafkaOfStrimzi, ", namespace: streams", ""), ""},
		{"user without a namespace", elsewhere(userOfStrimzi, ", namespace: shop", ""), kafkaOfStrimzi, ""},
		{"Koperator topic", topicOfKoperator, clusterOfKoperator, "streams"},
		{"a topic that names the namespace", elsewhere(topicOfKoperator, "{name: events}", "{name: events, namespace: streams}"), clusterOfKoperator, ""},
		{"topic that names the wrong namespace", elsewhere(topicOfKoperator, "{name: events}", "{name: events, namespace: kafka}"), clusterOfKoperator, "streams"},
		{"conflicting cluster definitions in its namespace", userOfStrimzi, kafkaOfStrimzi + "\n---\n" + elsewhere(kafkaOfStrimzi, "streams", "shop") + "\n---\n" + elsewhere(elsewhere(kafkaOfStrimzi, "streams", "shop"), "kafka: {}", "kafka: {version: 4.1.0}"), ""},
		{"a topic without a cluster", elsewhere(topicOfKoperator, "{name: events}", "{}"), clusterOfKoperator, ""},
	} {
		sheet := policies.ObjectFacts(t.Context(), factstest.Read(t, test.manifest).Root, "shop", factstest.Described(t, test.state))[0]
		if facts := factstest.Named(sheet); facts["cluster_namespace"] != test.want || facts["cluster_out_of_reach"] != (test.want != "") {
			t.Errorf("%s: cluster_namespace is %q, want %q", test.name, facts["cluster_namespace"], test.want)
		}
	}
}

func TestKoperatorKafkaVersion(t *testing.T) {
	for image, want := range map[string]string{
		"ghcr.io/adobe/koperator/kafka:2.13-3.9.2": "3.9.2", "registry.example.com:5000/kafka:2.12-2.7.0@sha256:0": "2.7.0", "kafka:latest": "",
	} {
		state := factstest.Described(t, strings.Replace(clusterOfKoperator, "spec: {}", "spec: {clusterImage: '"+image+"'}", 1))
		topic := strings.Replace(topicOfKoperator, "shop", "streams", 1)
		if got := factstest.Named(policies.ObjectFacts(t.Context(), factstest.Read(t, topic).Root, "", state)[0])["broker_version"]; got != want {
			t.Errorf("%s: Kafka version is %q, want %q", image, got, want)
		}
	}
}

func TestKoperatorAuthorizer(t *testing.T) {
	user := strings.Replace(strings.Replace(topicOfKoperator, "KafkaTopic", "KafkaUser", 1), "shop", "streams", 1)
	for spec, want := range map[string]string{
		"{}": "no",
		`{readOnlyConfig: "a=b\nauthorizer.class.name = kafka.security.authorizer.AclAuthorizer\n"}`: "yes",
		`{readOnlyConfig: "#authorizer.class.name=none"}`:                                            "no",
		`{brokers: [{id: 0, readOnlyConfig: "authorizer.class.name=some.Authorizer"}]}`:              "yes",
	} {
		state := factstest.Described(t, strings.Replace(clusterOfKoperator, "spec: {}", "spec: "+spec, 1))
		if got := factstest.Named(policies.ObjectFacts(t.Context(), factstest.Read(t, user).Root, "", state)[0])["cluster_authorizes"]; got != want {
			t.Errorf("%s: got %v, want %s", spec, got, want)
		}
	}
}

func TestSupertubesACLs(t *testing.T) {
	const (
		kafkaACL = "{apiVersion: kafka.banzaicloud.io/v1beta1, kind: KafkaACL, metadata: {name: a, namespace: kafka}, spec: {kind: User, name: CN=shop-checkout, roles: [{name: consumer, resourceSelectors: [{name: s}, {name: s, namespace: other}]}, {name: auditor, resourceSelectors: [{name: s}]}, {name: idle}]}}"
		selector = "{apiVersion: kafka.banzaicloud.io/v1beta1, kind: KafkaResourceSelector, metadata: {name: s, namespace: kafka}, spec: %s}"
	)
	for spec, resource := range map[string]string{
		"{type: topic, name: orders, pattern: literal}":  "topic:literal:orders(narrow)",
		"{type: group, name: o, pattern: prefixed}":      "group:prefixed:o(broad)",
		"{type: transactionalId, name: o, pattern: any}": "transactional-id:filter:o(narrow)",
		"{type: cluster}": "cluster:literal:kafka-cluster(narrow)",
	} {
		want := []string{
			"allow User:CN=shop-checkout named Read " + resource + " from *",
			"allow User:CN=shop-checkout named Read selector:literal:s(unknown) from *",
			"allow User:CN=shop-checkout named act as auditor " + resource + " from *",
		}
		if got := aclsIn(t, kafkaACL, factstest.Described(t, fmt.Sprintf(selector, spec))); !slices.Equal(got, want) {
			t.Errorf("%s: got\n%s\nwant\n%s", spec, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	}
}

func TestSupertubesConsumerWithoutGroup(t *testing.T) {
	const state = "{apiVersion: kafka.banzaicloud.io/v1beta1, kind: KafkaResourceSelector, metadata: {name: orders, namespace: kafka}, spec: {type: topic, name: orders, pattern: literal}}"
	consumer := strings.Replace(grantOfSupertubes, "NAME", "team-checkout", 1)
	for _, test := range []struct {
		name, manifest string
		want           bool
	}{
		{"topic only", consumer, true},
		{"unknown selector may select groups", strings.Replace(consumer, "[{name: orders}]", "[{name: orders}, {name: checkout}]", 1), false},
		{"a producer", strings.Replace(consumer, "consumer", "producer", 1), false},
	} {
		if got := factstest.Named(policies.ObjectFacts(t.Context(), factstest.Read(t, test.manifest).Root, "", factstest.Described(t, state))[0])["reads_without_group"]; got != test.want {
			t.Errorf("%s: reads_without_group is %v", test.name, got)
		}
	}
}
