package objects_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/surroundings"
)

// strimziKafkaFacts returns the facts of the first matching subject in a Kafka resource.
func strimziKafkaFacts(t *testing.T, subject facts.Subject, metadata, spec string) map[string]any {
	t.Helper()
	manifest := "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: events, namespace: kafka" + metadata + "}\nspec: {" + spec + "}\n"
	return factstest.SheetOf(t, policies.ObjectFacts(t.Context(), factstest.Read(t, manifest).Root, "kafka", surroundings.None{}), subject)
}

func TestStrimziExternalListeners(t *testing.T) {
	for kind, want := range map[string]bool{"internal": false, "cluster-ip": false, "nodeport": true, "loadbalancer": true, "ingress": true, "route": true, "tlsroute": true} {
		for authentication, open := range map[string]bool{"": true, ", authentication: {type: tls}": false} {
			facts := strimziKafkaFacts(t, facts.StrimziListener, "", "kafka: {listeners: [{name: out, port: 9094, tls: true, type: "+kind+authentication+"}]}")
			if facts["listener_offered"] != (want && open) {
				t.Errorf("%s%s: offered is %v", kind, authentication, facts["listener_offered"])
			}
		}
	}
}

func TestStrimziAnonymousSuperUser(t *testing.T) {
	const kafka = "kafka: {authorization: {type: simple}, listeners: [{name: plain, port: 9092, type: internal}]}"
	for annotation, want := range map[string]bool{
		"": false, "none": false,
		`{"encryption": {"type": "tls"}, "authentication": {"type": "mtls"}}`:                 false,
		`{"encryption": {"type": "strimzi-tls"}, "authentication": {"type": "none"}}`:         true,
		`{"encryption": {"type": "strimzi-tls"}, "authentication": {"type": "strimzi-mtls"}}`: false,
	} {
		facts := strimziKafkaFacts(t, facts.StrimziListener, ", annotations: {strimzi.io/internal-cluster-security: '"+annotation+"'}", kafka)
		if facts["anonymous_super_user"] != want {
			t.Errorf("%s: got %v", annotation, facts["anonymous_super_user"])
		}
	}
}

func TestEntityOperatorWatchedNamespace(t *testing.T) {
	for operator, want := range map[string]bool{
		"{}": false, "{watchedNamespace: kafka}": false, "{watchedNamespace: shop}": true,
	} {
		facts := strimziKafkaFacts(t, facts.StrimziEntityOperator, "", "entityOperator: {userOperator: "+operator+"}")
		if facts["watches_elsewhere"] != want || want != strings.Contains(facts["watched_namespace"].(string), "shop") {
			t.Errorf("%s: got %v", operator, facts)
		}
	}
}
