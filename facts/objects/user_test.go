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

func TestUsersAndTopicsFarFromTheirCluster(t *testing.T) {
	elsewhere := func(manifest, from, to string) string {
		if !strings.Contains(manifest, from) {
			t.Fatalf("%q is not there", from)
		}
		return strings.Replace(manifest, from, to, 1)
	}
	topicOfStrimzi := elsewhere(userOfStrimzi, "KafkaUser", "KafkaTopic")
	for _, test := range []struct{ name, manifest, state, want string }{
		{"a user of Strimzi's", userOfStrimzi, kafkaOfStrimzi, "streams"},
		{"a topic of Strimzi's", topicOfStrimzi, kafkaOfStrimzi, "streams"},
		{"one beside its cluster", userOfStrimzi, elsewhere(kafkaOfStrimzi, "streams", "shop"), ""},
		{"one beside a cluster, while there is another", userOfStrimzi, kafkaOfStrimzi + "\n---\n" + elsewhere(kafkaOfStrimzi, "streams", "shop"), ""},
		{"the namespace that the operator watches", userOfStrimzi, elsewhere(kafkaOfStrimzi, "userOperator: {}", "userOperator: {watchedNamespace: shop}"), ""},
		{"the namespace that the other operator watches", topicOfStrimzi, elsewhere(kafkaOfStrimzi, "userOperator: {}", "userOperator: {watchedNamespace: shop}"), "streams"},
		{"an operator that is deployed by itself", userOfStrimzi, elsewhere(kafkaOfStrimzi, ", userOperator: {}", ""), ""},
		{"another cluster", userOfStrimzi, elsewhere(kafkaOfStrimzi, "events", "logs"), ""},
		{"a cluster whose namespace somebody else sets", userOfStrimzi, elsewhere(kafkaOfStrimzi, ", namespace: streams", ""), ""},
		{"a user whose namespace somebody else sets", elsewhere(userOfStrimzi, ", namespace: shop", ""), kafkaOfStrimzi, ""},
		{"a topic of Koperator's", topicOfKoperator, clusterOfKoperator, "streams"},
		{"a topic that names the namespace", elsewhere(topicOfKoperator, "{name: events}", "{name: events, namespace: streams}"), clusterOfKoperator, ""},
		{"a topic that names the wrong one", elsewhere(topicOfKoperator, "{name: events}", "{name: events, namespace: kafka}"), clusterOfKoperator, "streams"},
		{"a cluster that is described in two ways beside it", userOfStrimzi, kafkaOfStrimzi + "\n---\n" + elsewhere(kafkaOfStrimzi, "streams", "shop") + "\n---\n" + elsewhere(elsewhere(kafkaOfStrimzi, "streams", "shop"), "kafka: {}", "kafka: {version: 4.1.0}"), ""},
		{"a topic without a cluster", elsewhere(topicOfKoperator, "{name: events}", "{}"), clusterOfKoperator, ""},
	} {
		sheet := policies.ObjectFacts(t.Context(), factstest.Read(t, test.manifest).Root, "shop", factstest.Described(t, test.state))[0]
		if facts := factstest.Named(sheet); facts["cluster_namespace"] != test.want || facts["cluster_out_of_reach"] != (test.want != "") {
			t.Errorf("%s: the cluster is out of reach in %q, want %q", test.name, facts["cluster_namespace"], test.want)
		}
	}
}

func TestVersionsOfKoperatorsClusters(t *testing.T) {
	for image, want := range map[string]string{
		"ghcr.io/adobe/koperator/kafka:2.13-3.9.2": "3.9.2", "registry.example.com:5000/kafka:2.12-2.7.0@sha256:0": "2.7.0", "kafka:latest": "",
	} {
		state := factstest.Described(t, strings.Replace(clusterOfKoperator, "spec: {}", "spec: {clusterImage: '"+image+"'}", 1))
		topic := strings.Replace(topicOfKoperator, "shop", "streams", 1)
		if got := factstest.Named(policies.ObjectFacts(t.Context(), factstest.Read(t, topic).Root, "", state)[0])["broker_version"]; got != want {
			t.Errorf("%s is of Kafka %q, want %q", image, got, want)
		}
	}
}

func TestAuthorizersOfKoperatorsClusters(t *testing.T) {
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

func TestACLsOfSupertubes(t *testing.T) {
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

func TestConsumersOfSupertubesWithoutAGroup(t *testing.T) {
	const state = "{apiVersion: kafka.banzaicloud.io/v1beta1, kind: KafkaResourceSelector, metadata: {name: orders, namespace: kafka}, spec: {type: topic, name: orders, pattern: literal}}"
	consumer := strings.Replace(grantOfSupertubes, "NAME", "team-checkout", 1)
	for _, test := range []struct {
		name, manifest string
		want           bool
	}{
		{"a topic alone", consumer, true},
		{"a selector that nobody describes, which may be one of groups", strings.Replace(consumer, "[{name: orders}]", "[{name: orders}, {name: checkout}]", 1), false},
		{"a producer", strings.Replace(consumer, "consumer", "producer", 1), false},
	} {
		if got := factstest.Named(policies.ObjectFacts(t.Context(), factstest.Read(t, test.manifest).Root, "", factstest.Described(t, state))[0])["reads_without_group"]; got != test.want {
			t.Errorf("%s: reads_without_group is %v", test.name, got)
		}
	}
}
