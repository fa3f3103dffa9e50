package objects_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
)

const (
	// twoTeams are namespaces of which one begins as the other does.
	twoTeams = "{apiVersion: v1, kind: Namespace, metadata: {name: team}}\n---\n{apiVersion: v1, kind: Namespace, metadata: {name: team-shop}}"

	grantOfKoperator  = "{apiVersion: kafka.banzaicloud.io/v1alpha1, kind: KafkaUser, metadata: {name: NAME, namespace: kafka}, spec: {clusterRef: {name: events}, createCert: false, topicGrants: [{topicName: orders, accessType: read}]}}"
	grantOfSupertubes = "{apiVersion: kafka.banzaicloud.io/v1beta1, kind: KafkaACL, metadata: {name: a, namespace: kafka}, spec: {clusterRef: {name: events}, kind: User, name: CN=NAME, roles: [{name: consumer, resourceSelectors: [{name: orders}]}]}}"
	grantOfStrimzi    = "{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: NAME, namespace: kafka}, spec: {authorization: {acls: [{resource: {type: topic, name: orders}, operations: [Read]}]}}}"
	grantOfACommand   = "{apiVersion: batch/v1, kind: Job, metadata: {name: j, namespace: kafka}, spec: {template: {spec: {containers: [{name: a, command: [kafka-acls.sh, --bootstrap-server, 'events:9092', --add, --allow-principal, 'User:NAME', --operation, Read, --topic, orders]}]}}}}"
)

// aclFacts returns the facts of the one ACL of an object.
func aclFacts(t *testing.T, manifest, state string) map[string]any {
	t.Helper()
	for _, sheet := range policies.ObjectFacts(t.Context(), factstest.Read(t, manifest).Root, "", factstest.Described(t, state)) {
		if sheet.Subject == facts.ACL {
			return factstest.Named(sheet)
		}
	}
	t.Fatalf("there is no ACL in %s", manifest)
	return nil
}

func TestServiceAccountsOfPrincipals(t *testing.T) {
	for _, test := range []struct {
		name, grant, principal     string
		account, ambiguous, client string
		gateway                    bool
	}{
		{"somebody", grantOfACommand, "alice", "", "", "", false},
		{"an id", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/checkout", "own", "", "shop", false},
		{"one beside the cluster", grantOfACommand, "spiffe://cluster.local/ns/kafka/sa/checkout", "own", "", "", false},
		{"that of all pods", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/default", "default", "", "shop", false},
		{"a gateway", grantOfACommand, "spiffe://cluster.local/ns/istio-ingress/sa/kafka", "own", "", "istio-ingress", true},
		{"a wildcard", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/*", "impossible", "", "", false},
		{"an id without sa", grantOfACommand, "spiffe://cluster.local/ns/shop/checkout", "impossible", "", "", false},
		{"an id without ns", grantOfACommand, "spiffe://cluster.local/shop/sa/checkout", "impossible", "", "", false},
		{"an id that is written elsewhere", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/$ACCOUNT", "", "", "", false},
		{"an id of somebody else's", grantOfACommand, "spiffe://example.org/billing", "", "", "", false},
		{"a user who is called like a gateway", grantOfACommand, "team-gateway", "", "", "", false},

		{"a name for the mesh", grantOfSupertubes, "team-checkout", "own", "", "team", false},
		{"one of two namespaces", grantOfSupertubes, "team-shop-checkout", "own", "team/shop-checkout and team-shop/checkout", "", false},
		{"one of a namespace that nobody describes", grantOfSupertubes, "kcat-default", "default", "", "kcat", false},
		{"one that nobody can take apart", grantOfSupertubes, "a-b-c", "", "", "", false},
		{"a gateway by its name", grantOfSupertubes, "team-public-gateway", "own", "", "team", true},

		{"a user without a certificate", grantOfKoperator, "team-default", "default", "", "team", false},
		{"a user with one", strings.Replace(grantOfKoperator, "createCert: false, ", "", 1), "team-default", "", "", "", false},
		{"a user for a cluster elsewhere", strings.Replace(grantOfKoperator, "name: events}, createCert: false", "name: events, namespace: streams}", 1), "archive", "", "", "kafka", false},

		{"a user of Strimzi's", grantOfStrimzi, "team-default", "", "", "", false},
	} {
		manifest := strings.Replace(test.grant, "NAME", test.principal, 1)
		facts := aclFacts(t, manifest, twoTeams)
		if facts["account"] != test.account || facts["ambiguous_account"] != test.ambiguous || facts["other_namespace"] != test.client || facts["principal_is_gateway"] != test.gateway {
			t.Errorf("%s: account is %q, ambiguous_account %q, other_namespace %q, principal_is_gateway %t", test.name,
				facts["account"], facts["ambiguous_account"], facts["other_namespace"], facts["principal_is_gateway"])
		}
	}
}

func TestClustersOfCommandsAreInTheirNamespaces(t *testing.T) {
	const service = "{apiVersion: v1, kind: Service, metadata: {name: events, namespace: streams}, spec: {ports: [{port: 9092}]}}"
	for host, want := range map[string]string{
		"events": "shop", "events.streams": "shop", "events.streams.svc": "shop", "events.other": "", "$BROKERS": "", "broker.example.com": "",
	} {
		manifest := strings.NewReplacer("events:", host+":", "NAME", "spiffe://cluster.local/ns/shop/sa/checkout").Replace(grantOfACommand)
		if got := aclFacts(t, manifest, service)["other_namespace"]; got != want {
			t.Errorf("at %s the client is in the other namespace %q, want %q", host, got, want)
		}
	}
}

func TestServiceAccountsThatAreNotThere(t *testing.T) {
	const (
		account = "{apiVersion: v1, kind: ServiceAccount, metadata: {name: NAME, namespace: shop}}\n---\n"
		listed  = "{apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: shop, uid: 7d0c}}, {apiVersion: v1, kind: ServiceAccount, metadata: {name: archive, namespace: shop, uid: 81fe}}]}\n---\n"
	)
	written := func(name string) string { return strings.Replace(account, "NAME", name, 1) }
	for _, test := range []struct{ name, grant, principal, state, want string }{
		{"nothing is known", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/checkout", "", "unknown"},
		{"one that is described", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/checkout", written("checkout"), "yes"},
		{"others are described", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/checkout", written("default") + written("archive"), "unknown"},
		{"one that a cluster lists", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/archive", listed, "yes"},
		{"one that a cluster does not list", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/checkout", listed, "no"},
		{"one that is yet to come", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/checkout", listed + written("checkout"), "yes"},
		{"one of another namespace", grantOfACommand, "spiffe://cluster.local/ns/kafka/sa/checkout", listed, "unknown"},
		{"somebody who is no account", grantOfACommand, "shop-checkout", listed + twoTeams, "unknown"},
		{"a name for the mesh", grantOfSupertubes, "shop-checkout", listed + "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}", "no"},
	} {
		if got := aclFacts(t, strings.Replace(test.grant, "NAME", test.principal, 1), test.state)["account_exists"]; got != test.want {
			t.Errorf("%s: account_exists is %q, want %q", test.name, got, test.want)
		}
	}
}
