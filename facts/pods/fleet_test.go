package pods_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
)

// separateRoles runs brokers and controllers in separate StatefulSets.
const separateRoles = `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: controller}
spec: {template: {spec: {containers: [{name: kafka, image: "apache/kafka:4.1.0", env: [
  {name: KAFKA_PROCESS_ROLES, value: controller}, {name: KAFKA_AUTHORIZER_CLASS_NAME, value: a.B}, {name: KAFKA_SUPER_USERS, value: "User:a;User:b"}]}]}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: broker}
spec: {template: {spec: {serviceAccountName: kafka, containers: [{name: kafka, image: "apache/kafka:4.1.0", env: [
  {name: KAFKA_PROCESS_ROLES, value: broker}, {name: KAFKA_AUTHORIZER_CLASS_NAME, value: a.B}, {name: KAFKA_SUPER_USERS, value: "User:b"},
  {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@controller-0.controller:9093"}]}]}}}
`

func TestControllersDisagree(t *testing.T) {
	for _, test := range []struct{ name, old, new, want string }{
		{"equivalent settings", "", "", ""},
		{"super user only on brokers", `value: "User:b"`, `value: "User:b; User:c"`, "super.users"},
		{"controllers without an authorizer", "{name: KAFKA_AUTHORIZER_CLASS_NAME, value: a.B}, {name: KAFKA_SUPER_USERS, value: \"User:a", "{name: KAFKA_SUPER_USERS, value: \"User:a", "authorizer.class.name"},
		{"principal builder only on brokers", `value: "User:b"`, `value: "User:b"}, {name: KAFKA_PRINCIPAL_BUILDER_CLASS, value: c.D`, "principal.builder.class"},
		{"allow.everyone only on brokers", `value: "User:b"`, `value: "User:b"}, {name: KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND, value: "true"`, "allow.everyone.if.no.acl.found"},
		{"unknown super users", `value: "User:a;User:b"`, `valueFrom: {secretKeyRef: {name: a, key: b}}`, ""},
		{"controllers of another cluster", "0@controller-0.controller", "0@other-0.other", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			manifests := strings.Replace(separateRoles, test.old, test.new, 1)
			_, broker, _ := strings.Cut(manifests, "---\n")
			facts := valuesOf(t, broker, factstest.Described(t, manifests))
			if facts["disagreement"] != test.want || facts["controllers_disagree"] != (test.want != "") {
				t.Errorf("they disagree on %q, want %q", facts["disagreement"], test.want)
			}
		})
	}
}

// The counting authorizer delegates to Kafka's, so the two are equivalent.
func TestCountingAuthorizerMatchesBuiltIn(t *testing.T) {
	manifests := strings.Replace(separateRoles, "a.B", "org.apache.kafka.metadata.authorizer.StandardAuthorizer", 1)
	manifests = strings.Replace(manifests, "a.B", "dev.sluice.kafka.CountingAuthorizer", 1)
	_, broker, _ := strings.Cut(manifests, "---\n")
	if differs := valuesOf(t, broker, factstest.Described(t, manifests))["disagreement"]; differs != "" {
		t.Errorf("they disagree on %q", differs)
	}
}

func TestSharesSuperUser(t *testing.T) {
	worker := strings.Replace(factstest.PodOf("", "serviceAccountName: kafka, containers: [{name: c, image: 'x:1', command: [connect-distributed.sh, /c]}]"), "{name: p", "{name: p, namespace: kafka", 1)
	super := strings.Replace(separateRoles, "User:b\"", "User:spiffe://cluster.local/ns/kafka/sa/kafka\"", 2)
	for name, test := range map[string]struct {
		manifest, state string
		want            bool
	}{
		"a worker":                    {worker, super, true},
		"worker with its own account": {strings.Replace(worker, "serviceAccountName: kafka", "serviceAccountName: connect", 1), super, false},
		"worker in another namespace": {strings.Replace(worker, "namespace: kafka", "namespace: other", 1), super, false},
		"account is not a super user": {worker, separateRoles, false},
		"a broker":                    {strings.Replace(worker, "connect-distributed.sh", "kafka-server-start.sh", 1), super, false},
	} {
		if got := valuesOf(t, test.manifest, factstest.Described(t, test.state))["shares_super_user"]; got != test.want {
			t.Errorf("%s: shares_super_user is %v", name, got)
		}
	}
}

func TestACLForUnauthenticatedAccount(t *testing.T) {
	const state = `
apiVersion: v1
kind: Service
metadata: {name: kafka}
spec: {selector: {app: kafka}, ports: [{name: tcp-kafka, port: 9092}]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: acls}
spec: {template: {spec: {containers: [{name: acls, command: [kafka-acls.sh, --bootstrap-server, "kafka:9092", --add, --allow-principal, "User:alice", --deny-principal, "User:spiffe://cluster.local/ns/shop/sa/checkout", --topic, orders]}]}}}
`
	const account = "User:spiffe://cluster.local/ns/shop/sa/checkout"
	broker := func(protocol, more string) string {
		return factstest.PodOf("", `containers: [{name: kafka, image: "apache/kafka:4.1.0", env: [{name: KAFKA_PROCESS_ROLES, value: "broker,controller"}, {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER},
  {name: KAFKA_LISTENERS, value: "CLIENTS://:9092,CONTROLLER://:9093"}, {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "CLIENTS:`+protocol+`,CONTROLLER:PLAINTEXT"}`+more+`]}]`)
	}
	for name, test := range map[string]struct{ manifest, state, want string }{
		"plaintext":                {broker("PLAINTEXT", ""), state, account},
		"passwords":                {broker("SASL_PLAINTEXT", ", {name: KAFKA_SASL_ENABLED_MECHANISMS, value: SCRAM-SHA-512}"), state, account},
		"tokens":                   {broker("SASL_PLAINTEXT", ", {name: KAFKA_SASL_ENABLED_MECHANISMS, value: OAUTHBEARER}"), state, ""},
		"certificates":             {broker("SSL", ", {name: KAFKA_SSL_CLIENT_AUTH, value: required}"), state, ""},
		"TLS without certificates": {broker("SSL", ""), state, account},
		"a principal builder":      {broker("PLAINTEXT", ", {name: KAFKA_PRINCIPAL_BUILDER_CLASS, value: a.B}"), state, ""},
		"another cluster":          {broker("PLAINTEXT", ""), strings.Replace(state, "{app: kafka}", "{app: other}", 1), ""},
		"unknown cluster":          {broker("PLAINTEXT", ""), strings.Replace(state, `"kafka:9092"`, `"other:9092"`, 1), ""},
	} {
		if got := valuesOf(t, test.manifest, factstest.Described(t, test.state))["unknowable_account"]; got != test.want {
			t.Errorf("%s: unknowable_account is %q, want %q", name, got, test.want)
		}
	}
}
