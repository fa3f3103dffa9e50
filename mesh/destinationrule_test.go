package mesh

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

// rule returns the YAML of a DestinationRule with extra spec lines.
func rule(namespace, name, host, more string) string {
	return fmt.Sprintf("apiVersion: networking.istio.io/v1\nkind: DestinationRule\nmetadata: {name: %s, namespace: %s}\nspec:\n  host: %q\n%s---\n", name, namespace, host, more)
}

const mutual = "  trafficPolicy: {tls: {mode: ISTIO_MUTUAL}}\n"

// created sets a rule's creationTimestamp to a day in 2026.
func created(rule string, day int) string {
	return strings.Replace(rule, "metadata: {", fmt.Sprintf("metadata: {creationTimestamp: '2026-01-%02dT00:00:00Z', ", day), 1)
}

func TestDestinationRulePrecedence(t *testing.T) {
	const (
		off    = "  trafficPolicy: {tls: {mode: DISABLE}}\n"
		subset = "  subsets: [{name: rack-a, labels: {rack: a}}]\n"
		orders = "  workloadSelector: {matchLabels: {app: orders}}\n"
		other  = "  workloadSelector: {matchLabels: {app: other}}\n"
	)
	for _, test := range []struct {
		name, rules, want string
	}{
		{"none", "", ""},
		{"by its fully qualified name", rule("events", "a", "kafka.events.svc.cluster.local", mutual), "ISTIO_MUTUAL"},
		{"in another domain", rule("events", "a", "kafka.events.svc.example.com", mutual), "ISTIO_MUTUAL"},
		{"by a short name", rule("events", "a", "kafka", mutual), "ISTIO_MUTUAL"},
		{"a short name in another namespace", rule("orders", "a", "kafka", mutual), ""},
		{"a partially qualified name", rule("events", "a", "kafka.events", mutual), ""},
		{"another service", rule("events", "a", "zookeeper", mutual), ""},
		{"another namespace's", rule("events", "a", "kafka.other.svc.cluster.local", mutual), ""},
		{"its pods", rule("events", "a", "*.kafka.events.svc.cluster.local", mutual), ""},
		{"a namespace wildcard", rule("events", "a", "*.events.svc.cluster.local", mutual), "ISTIO_MUTUAL"},
		{"all services", rule("istio-system", "a", "*.svc.cluster.local", mutual), "ISTIO_MUTUAL"},
		{"a domain wildcard", rule("istio-system", "a", "*.local", mutual), "ISTIO_MUTUAL"},
		{"everything", rule("istio-system", "a", "*", mutual), "ISTIO_MUTUAL"},
		{"everything outside", rule("istio-system", "a", "*.com", mutual), ""},
		{"no host", rule("events", "a", "", mutual), ""},
		{"without TLS settings", rule("events", "a", "kafka", "  trafficPolicy: {connectionPool: {tcp: {maxConnections: 1}}}\n"), ""},
		{"for the port", rule("events", "a", "kafka", "  trafficPolicy: {portLevelSettings: [{port: {number: 9092}, tls: {mode: ISTIO_MUTUAL}}]}\n"), "ISTIO_MUTUAL"},
		{"for another port", rule("events", "a", "kafka", "  trafficPolicy: {tls: {mode: DISABLE}, portLevelSettings: [{port: {number: 9093}, tls: {mode: ISTIO_MUTUAL}}]}\n"), "DISABLE"},
		{"overridden for the port", rule("events", "a", "kafka", "  trafficPolicy: {tls: {mode: ISTIO_MUTUAL}, portLevelSettings: [{port: {number: 9092}}]}\n"), ""},
		{"the name before the wildcard", rule("events", "a", "*", off) + rule("events", "b", "kafka", mutual), "ISTIO_MUTUAL"},
		{"the longer wildcard", rule("istio-system", "a", "*.local", off) + rule("istio-system", "b", "*.events.svc.cluster.local", mutual), "ISTIO_MUTUAL"},
		{"the client's before the service's", rule("events", "a", "kafka", off) + rule("orders", "b", "*.local", mutual), "ISTIO_MUTUAL"},
		{"the service's before the root's", rule("events", "a", "kafka", mutual) + rule("istio-system", "b", "kafka.events.svc.cluster.local", off), "ISTIO_MUTUAL"},
		{"a rule without TLS settings shadows others", rule("orders", "a", "*.local", "") + rule("events", "b", "kafka", mutual), ""},
		{"a rule without a traffic policy inherits the next one", rule("events", "a", "kafka", subset) + rule("events", "b", "kafka.events.svc.cluster.local", mutual), "ISTIO_MUTUAL"},
		{"whichever is older", created(rule("events", "a", "kafka", mutual), 2) + created(rule("events", "b", "kafka", subset), 1), "ISTIO_MUTUAL"},
		{"an empty traffic policy counts", created(rule("events", "a", "kafka", "  trafficPolicy: {}\n"), 1) + created(rule("events", "b", "kafka", mutual), 2), ""},
		{"the older of two", created(rule("events", "a", "kafka", off), 2) + created(rule("events", "b", "kafka", mutual), 1), "ISTIO_MUTUAL"},
		{"two that agree", rule("events", "a", "kafka", mutual) + rule("events", "b", "kafka", mutual), "ISTIO_MUTUAL"},
		{"for this pod", rule("orders", "a", "*", mutual+orders), "ISTIO_MUTUAL"},
		{"a workload rule overrides a general one", created(rule("orders", "a", "*", off), 1) + created(rule("orders", "b", "*", mutual+orders), 2), "ISTIO_MUTUAL"},
		{"for other pods", rule("orders", "a", "*", mutual+other), ""},
		{"a rule for other pods and a general one", rule("orders", "a", "*", off+other) + rule("orders", "b", "*", mutual), "ISTIO_MUTUAL"},
		{"for other pods, which ends the search", rule("orders", "a", "*", off+other) + rule("events", "b", "kafka", mutual), ""},
		{"for pods of another namespace", rule("events", "a", "kafka", off+orders) + rule("istio-system", "b", "*.local", mutual), "ISTIO_MUTUAL"},
		{"exported to all", rule("events", "a", "kafka", mutual+"  exportTo: ['*']\n"), "ISTIO_MUTUAL"},
		{"exported to this namespace", rule("events", "a", "kafka", mutual+"  exportTo: [other, orders]\n"), "ISTIO_MUTUAL"},
		{"exported only to its own namespace", rule("events", "a", "kafka", mutual+"  exportTo: ['.']\n"), ""},
		{"not exported to its own namespace", rule("orders", "a", "*", mutual+"  exportTo: [other]\n"), ""},
		{"exported elsewhere, which shadows wider hosts", rule("events", "a", "kafka", mutual+"  exportTo: [other]\n") + rule("events", "b", "*.local", mutual), ""},
		{"exported elsewhere, which does not shadow the root namespace", rule("events", "a", "kafka", off+"  exportTo: [other]\n") + rule("istio-system", "b", "*.local", mutual), "ISTIO_MUTUAL"},
		{"the newest of rules with different exports", created(rule("orders", "a", "*", off), 1) + created(rule("orders", "b", "*", mutual+"  exportTo: ['*']\n"), 2), "ISTIO_MUTUAL"},
		{"the oldest when one has a wider export", created(rule("orders", "a", "*", off+"  exportTo: ['.']\n"), 1) + created(rule("orders", "b", "*", mutual+"  exportTo: ['.', other]\n"), 2), "DISABLE"},
		{"a private rule is absorbed by a rule for other pods", rule("orders", "a", "*", off+other) + rule("orders", "b", "*", mutual+"  exportTo: ['.']\n"), ""},
		{"for these and for other pods", rule("orders", "a", "*", off+other) + rule("orders", "b", "*", mutual+orders), "ISTIO_MUTUAL"},
		{"without a mode", rule("events", "a", "kafka", "  trafficPolicy: {tls: {sni: kafka}}\n"), "DISABLE"},
		{"with a secret that sidecars do not get", rule("events", "a", "kafka", "  trafficPolicy: {tls: {mode: SIMPLE, credentialName: kafka}}\n"), "DISABLE"},
		{"with a secret for these pods", rule("orders", "a", "*", "  trafficPolicy: {tls: {mode: SIMPLE, credentialName: kafka}}\n"+orders), "SIMPLE"},
		{"somewhere else", rule("other", "a", "kafka.events.svc.cluster.local", mutual), ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			f := surroundingstest.Files(t, test.rules)
			o := Outbound{
				Namespace: "orders", Labels: documenttest.Parse(t, `{"app": "orders"}`),
				Service: Host{Namespace: "events", Name: "kafka"}, Port: 9092,
			}
			mode, known := TLSMode(t.Context(), surroundingstest.Whole{Files: f}, o)
			if mode != test.want || (known == surroundings.Found) != (test.want != "") || known == surroundings.Unknown {
				t.Errorf("got %q, knowledge %d", mode, known)
			}
			// With partial cluster state, an unseen rule may apply.
			if part, known := TLSMode(t.Context(), f, o); part != mode || known == surroundings.Absent && test.rules == "" {
				t.Errorf("with partial state: got %q, knowledge %d", part, known)
			}
		})
	}
}

func TestConflictingRulesWithoutTimestampsAreUnknown(t *testing.T) {
	f := surroundingstest.Files(t, rule("events", "a", "kafka", mutual)+rule("events", "b", "kafka", "  trafficPolicy: {tls: {mode: DISABLE}}\n"))
	found, known := TLSOf(t.Context(), surroundingstest.Whole{Files: f}, Outbound{Namespace: "events", Service: Host{Namespace: "events", Name: "kafka"}, Port: 9092})
	if known != surroundings.Unknown || found.Mode != "" || found.Rule.Root == nil {
		t.Errorf("got %+v, knowledge %d", found, known)
	}
}

func TestMeshWideRulesComeLastInTheRootNamespace(t *testing.T) {
	const off = "  trafficPolicy: {tls: {mode: DISABLE}}\n"
	forAll := rule("istio-system", "a", "*", off)
	for _, test := range []struct{ name, rules, want string }{
		{"alone", forAll, "DISABLE"},
		{"with a rule in the Service's namespace", forAll + rule("events", "b", "*", mutual), "ISTIO_MUTUAL"},
		{"a rule private to the root namespace", rule("istio-system", "a", "*", off+"  exportTo: ['.']\n") + rule("events", "b", "*", mutual), "DISABLE"},
	} {
		t.Run(test.name, func(t *testing.T) {
			o := Outbound{Namespace: "istio-system", Service: Host{Namespace: "events", Name: "kafka"}, Port: 9092}
			if mode, _ := TLSMode(t.Context(), surroundingstest.Whole{Files: surroundingstest.Files(t, test.rules)}, o); mode != test.want {
				t.Errorf("got %q", mode)
			}
		})
	}
}
