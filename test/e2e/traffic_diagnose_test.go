package e2e

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/cli"
)

// These causes each stand for several that leave the same lines in a client's log.
const (
	mtlsMismatch = "Only one side uses Istio mTLS"
	noRoute      = "The Service, sidecar or gateway has no route"
)

// trueCauses has the broken scenarios, with the start of each title that describes their fault.
var trueCauses = []struct{ titles, scenarios []string }{
	{[]string{"The hostname lacks its namespace"}, []string{
		"dns/short-name-across-namespaces", "advertised/short-name-across-namespaces",
	}},
	{[]string{"No Service or pod has this name"}, []string{
		"dns/wrong-namespace", "dns/external-name-to-nothing", "dns/ordinal-beyond-replicas", "dns/pod-name-under-another-service",
		"dns/pod-name-under-bootstrap-service", "advertised/one-service-missing",
	}},
	{[]string{"The hostname has another cluster domain"}, []string{
		"dns/wrong-cluster-domain",
	}},
	{[]string{"The client runs outside the cluster"}, []string{
		"dns/policy-default", "dns/host-network",
	}},
	{[]string{"The bootstrap address is localhost"}, []string{
		"dns/host-alias-hides-service",
	}},
	{[]string{noRoute}, []string{
		"service/named-target-port-missing", "service/wrong-target-port", "service/selector-matches-nothing",
	}},
	{[]string{"The Service does not have this TCP port"}, []string{
		"service/port-missing", "service/udp-port", "advertised/one-service-lacks-port", "gateway/service-lacks-port",
	}},
	{[]string{"A Service port declares the wrong protocol"}, []string{
		"service/http-name", "service/http-app-protocol",
	}},
	{[]string{"A NetworkPolicy drops the connection"}, []string{
		"ingress/default-deny", "ingress/other-namespace", "ingress/pod-selector-across-namespaces", "ingress/namespace-and-other-pod",
		"ingress/service-port", "ingress/other-named-port", "ingress/udp-only", "egress/brokers-missing", "egress/service-port",
		"egress/port-range-too-short", "advertised/one-broker-isolated",
	}},
	{[]string{"A NetworkPolicy blocks the client's DNS"}, []string{
		"egress/default-deny", "egress/dns-missing", "egress/dns-over-tcp-only",
	}},
	{[]string{"The client's istio-proxy sends plaintext", mtlsMismatch}, []string{
		"visibility/service-private", "visibility/private-by-default", "visibility/private-by-default-except-bootstrap",
		"visibility/sidecar-omits-namespace", "mtls/strict-and-client-disables", "mtls/strict-and-client-disables-for-brokers",
		"identity/permissive-and-narrow-sidecar", "advertised/one-service-private", "advertised/pod-ip-in-no-headless-service",
	}},
	{[]string{"The mesh only allows connections to registered", noRoute}, []string{
		"visibility/sidecar-omits-namespace-and-registry-only", "visibility/sidecar-includes-only-bootstrap", "external/registry-only",
		"external/entry-for-one-broker", "external/entry-not-exported", "external/bootstrap-without-entry",
	}},
	{[]string{"The client has no istio-proxy", mtlsMismatch}, []string{
		"capture/proxy-uid", "capture/advertised-port-excluded", "capture/no-range-included", "mtls/strict-without-sidecar",
		"mtls/service-port-permissive", "identity/permissive-without-sidecar", "identity/permissive-and-proxy-uid", "advertised/one-broker-strict",
	}},
	{[]string{"The client's istio-proxy sends mTLS to a server without", mtlsMismatch}, []string{
		"capture/inbound-port-excluded-and-mutual-tls", "mtls/disabled-and-client-insists", "mtls/broker-without-sidecar-and-client-insists",
	}},
	{[]string{"An AuthorizationPolicy denies the client"}, []string{
		"authorization/allow-nothing", "authorization/allow-other-principal", "authorization/allow-namespace-without-sidecar",
		"authorization/allow-service-port", "authorization/allow-http-method", "authorization/deny-http-path", "authorization/deny-overrides-allow",
		"gateway/denied-at-gateway",
	}},
	{[]string{noRoute}, []string{
		"route/to-missing-port", "route/to-missing-host", "route/to-missing-subset", "route/to-empty-subset", "gateway/route-missing",
		"gateway/routes-not-exported", "gateway/missing-subset",
	}},
	{[]string{"The listener requires SASL"}, []string{
		"route/to-sasl-listener", "protocol/plaintext-to-sasl", "protocol/ssl-to-sasl-ssl",
	}},
	{[]string{"The client and the server have different TLS"}, []string{
		"protocol/plaintext-to-ssl", "protocol/ssl-to-plaintext", "protocol/sasl-plaintext-to-sasl-ssl", "identity/ssl-client",
	}},
	{[]string{"The client uses SASL, and the listener does not"}, []string{
		"protocol/sasl-to-plaintext",
	}},
	{[]string{"The client's SASL mechanism is not enabled"}, []string{
		"protocol/scram-to-plain", "protocol/other-scram-hash",
	}},
	{[]string{"The client connects to a controller listener"}, []string{
		"protocol/controller-port",
	}},
	{[]string{"A broker advertises localhost"}, []string{
		"advertised/localhost",
	}},
	{[]string{"A broker's advertised address reaches another broker"}, []string{
		"advertised/one-service-selects-other-broker", "advertised/one-service-for-all", "gateway/routes-swapped",
	}},
}

// A score counts logs, and those whose true cause is the first, or among the first three.
type score struct{ logs, first, amongThree int }

// scores has a score for each client library.
type scores map[string]score

// add diagnoses the logs of a scenario. A log without a known symptom is a miss.
func (all scores) add(t *testing.T, s scenario, logs map[string]string) {
	t.Helper()
	at := slices.IndexFunc(trueCauses, func(c struct{ titles, scenarios []string }) bool { return slices.Contains(c.scenarios, s.name) })
	if at < 0 {
		t.Fatalf("add %s to trueCauses", s.name)
	}
	for library, log := range logs {
		causes := firstCauses(t, log)
		rank := slices.IndexFunc(causes, func(title string) bool {
			return slices.ContainsFunc(trueCauses[at].titles, func(start string) bool { return strings.HasPrefix(title, start) })
		})
		own := all[library]
		own.logs++
		if rank >= 0 {
			own.amongThree++
		}
		if rank == 0 {
			own.first++
		} else {
			t.Logf("for %s, diagnose lists %q", library, causes)
		}
		all[library] = own
	}
}

// firstCauses returns the first three causes that diagnose lists for a whole log, over all its symptoms.
func firstCauses(t *testing.T, log string) (titles []string) {
	t.Helper()
	var out, complaints bytes.Buffer
	cli.Run(t.Context(), []string{"diagnose", "-o", "json", "-"}, strings.NewReader(log), &out, &complaints)
	var symptoms []struct {
		Causes []struct {
			Title string `json:"title"`
		} `json:"causes"`
	}
	if err := json.Unmarshal(out.Bytes(), &symptoms); err != nil {
		t.Fatalf("diagnose: %v: %s", err, &complaints)
	}
	for _, symptom := range symptoms {
		for _, cause := range symptom.Causes {
			if len(titles) < 3 && !slices.Contains(titles, cause.Title) {
				titles = append(titles, cause.Title)
			}
		}
	}
	return titles
}

// check reports the scores. Only a run of all scenarios has to reach the targets.
func (all scores) check(t *testing.T, complete bool) {
	t.Helper()
	var sum score
	for _, library := range slices.Sorted(maps.Keys(all)) {
		own := all[library]
		t.Logf("%s: of %d logs, the true cause is first in %d, and among three in %d", library, own.logs, own.first, own.amongThree)
		sum = score{sum.logs + own.logs, sum.first + own.first, sum.amongThree + own.amongThree}
	}
	t.Logf("in all: of %d logs, the true cause is first in %d, and among three in %d", sum.logs, sum.first, sum.amongThree)
	if complete && (100*sum.first < 70*sum.logs || 100*sum.amongThree < 90*sum.logs) {
		t.Error("diagnose must list the true cause first for 70% of the logs, and among three for 90%")
	}
}
