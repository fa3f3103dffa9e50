package objects_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
)

const (
	// twoTeams has two namespaces, one of which is a prefix of the other.
	twoTeams = "{apiVersion: v1, kind: Namespace, metadata: {name: team}}\n---\n{apiVersion: v1, kind: Namespace, metadata: {name: team-shop}}"

	grantOfKoperator  = "{apiVersion: kafka.banzaicloud.io/v1alpha1, kind: KafkaUser, metadata: {name: NAME, namespace: kafka}, spec: {clusterRef: {name: events}, createCert: false, topicGrants: [{topicName: orders, accessType: read}]}}"
	grantOfSupertubes = "{apiVersion: kafka.banzaicloud.io/v1beta1, kind: KafkaACL, metadata: {name: a, namespace: kafka}, spec: {clusterRef: {name: events}, kind: User, name: CN=NAME, roles: [{name: consumer, resourceSelectors: [{name: orders}]}]}}"
	grantOfStrimzi    = "{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: NAME, namespace: kafka}, spec: {authorization: {acls: [{resource: {type: topic, name: orders}, operations: [Read]}]}}}"
	grantOfACommand   = "{apiVersion: batch/v1, kind: Job, metadata: {name: j, namespace: kafka}, spec: {template: {spec: {containers: [{name: a, command: [kafka-acls.sh, --bootstrap-server, 'events:9092', --add, --allow-principal, 'User:NAME', --operation, Read, --topic, orders]}]}}}}"
)

// aclFacts returns the facts of an object's only ACL.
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

func TestPrincipalServiceAccounts(t *testing.T) {
	for _, test := range []struct {
		name, grant, principal     string
		account, ambiguous, client string
		gateway                    bool
	}{
		{"ordinary user", grantOfACommand, "alice", "", "", "", false},
		{"SPIFFE ID", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/checkout", "own", "", "shop", false},
		{"in the cluster's namespace", grantOfACommand, "spiffe://cluster.local/ns/kafka/sa/checkout", "own", "", "", false},
		{"default account", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/default", "default", "", "shop", false},
		{"a gateway", grantOfACommand, "spiffe://cluster.local/ns/istio-ingress/sa/kafka", "own", "", "istio-ingress", true},
		{"a wildcard", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/*", "impossible", "", "", false},
		{"ID without sa", grantOfACommand, "spiffe://cluster.local/ns/shop/checkout", "impossible", "", "", false},
		{"ID without ns", grantOfACommand, "spiffe://cluster.local/shop/sa/checkout", "impossible", "", "", false},
		{"ID from a variable", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/$ACCOUNT", "", "", "", false},
		{"non-Istio ID", grantOfACommand, "spiffe://example.org/billing", "", "", "", false},
		{"user named like a gateway", grantOfACommand, "team-gateway", "", "", "", false},

		{"mesh name", grantOfSupertubes, "team-checkout", "own", "", "team", false},
		{"ambiguous namespace", grantOfSupertubes, "team-shop-checkout", "own", "team/shop-checkout and team-shop/checkout", "", false},
		{"unknown namespace", grantOfSupertubes, "kcat-default", "default", "", "kcat", false},
		{"name that cannot be split", grantOfSupertubes, "a-b-c", "", "", "", false},
		{"a gateway by its name", grantOfSupertubes, "team-public-gateway", "own", "", "team", true},

		{"a user without a certificate", grantOfKoperator, "team-default", "default", "", "team", false},
		{"user with a certificate", strings.Replace(grantOfKoperator, "createCert: false, ", "", 1), "team-default", "", "", "", false},
		{"user of a cluster in another namespace", strings.Replace(grantOfKoperator, "name: events}, createCert: false", "name: events, namespace: streams}", 1), "archive", "", "", "kafka", false},

		{"Strimzi user", grantOfStrimzi, "team-default", "", "", "", false},
	} {
		manifest := strings.Replace(test.grant, "NAME", test.principal, 1)
		facts := aclFacts(t, manifest, twoTeams)
		if facts["account"] != test.account || facts["ambiguous_account"] != test.ambiguous || facts["other_namespace"] != test.client || facts["principal_is_gateway"] != test.gateway {
			t.Errorf("%s: account is %q, ambiguous_account %q, other_namespace %q, principal_is_gateway %t", test.name,
				facts["account"], facts["ambiguous_account"], facts["other_namespace"], facts["principal_is_gateway"])
		}
	}
}

func TestCommandClusterNamespace(t *testing.T) {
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

func TestAccountExists(t *testing.T) {
	const (
		account = "{apiVersion: v1, kind: ServiceAccount, metadata: {name: NAME, namespace: shop}}\n---\n"
		listed  = "{apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: shop, uid: 7d0c}}, {apiVersion: v1, kind: ServiceAccount, metadata: {name: archive, namespace: shop, uid: 81fe}}]}\n---\n"
	)
	written := func(name string) string { return strings.Replace(account, "NAME", name, 1) }
	for _, test := range []struct{ name, grant, principal, state, want string }{
		{"no cluster state", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/checkout", "", "unknown"},
		{"account in the manifests", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/checkout", written("checkout"), "yes"},
		{"other accounts in the manifests", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/checkout", written("default") + written("archive"), "unknown"},
		{"account in a cluster listing", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/archive", listed, "yes"},
		{"account missing from a cluster listing", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/checkout", listed, "no"},
		{"account not yet applied", grantOfACommand, "spiffe://cluster.local/ns/shop/sa/checkout", listed + written("checkout"), "yes"},
		{"account in another namespace", grantOfACommand, "spiffe://cluster.local/ns/kafka/sa/checkout", listed, "unknown"},
		{"not a service account", grantOfACommand, "shop-checkout", listed + twoTeams, "unknown"},
		{"mesh name", grantOfSupertubes, "shop-checkout", listed + "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}", "no"},
	} {
		if got := aclFacts(t, strings.Replace(test.grant, "NAME", test.principal, 1), test.state)["account_exists"]; got != test.want {
			t.Errorf("%s: account_exists is %q, want %q", test.name, got, test.want)
		}
	}
}
