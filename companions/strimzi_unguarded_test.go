package companions_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/verdict"
)

func security(encryption, authentication string) string {
	return fmt.Sprintf(`annotations: {strimzi.io/internal-cluster-security: '{"encryption": {"type": %q}, "authentication": {"type": %q}}'}`, encryption, authentication)
}

func kafkaResource(name, metadata, rest string) string {
	return fmt.Sprintf(`---
{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: %[1]s, namespace: bus, %[2]s}, %[3]s spec: {entityOperator: {topicOperator: {}}, kafka: {
  authorization: {type: simple}, listeners: [{name: apps, port: 9093, type: internal, tls: true, authentication: {type: tls}}]}}}
---
{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: %[1]s-all, namespace: bus, labels: {strimzi.io/cluster: %[1]s}}, spec: {replicas: 3, roles: [broker, controller]}}
`, name, metadata, rest)
}

const (
	injected = `---
{apiVersion: v1, kind: Namespace, metadata: {name: bus, labels: {istio-injection: enabled}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: operators, labels: {istio-injection: enabled}}}
`
	clusterOperator = `---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: strimzi, namespace: operators}, spec: {template: {metadata: {labels: {strimzi.io/kind: cluster-operator}},
  spec: {serviceAccountName: operator, containers: [{name: o, image: "quay.io/strimzi/operator:1.3.0", args: [/opt/strimzi/bin/cluster_operator_run.sh]}]}}}}
`
	// intruder has the label that Strimzi's NetworkPolicy admits from any namespace.
	intruder = `---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: tool, namespace: operators}, spec: {template: {metadata: {labels: {strimzi.io/kind: cluster-operator}},
  spec: {serviceAccountName: tool, containers: [{name: c, image: tool, env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "orders-kafka-bootstrap.bus:9091"}]}]}}}}
`
)

// sluiceOn runs a command whose last argument is a file with the manifests.
func sluiceOn(t *testing.T, manifests string, arguments ...string) (stdout, stderr string) {
	t.Helper()
	t.Chdir(t.TempDir())
	if err := os.WriteFile("all.yaml", []byte(manifests), 0o600); err != nil {
		t.Fatal(err)
	}
	var out, failed bytes.Buffer
	cli.Run(t.Context(), append(arguments, "all.yaml"), strings.NewReader(""), &out, &failed)
	return out.String(), failed.String()
}

// openPorts returns the findings about Strimzi's internal ports.
func openPorts(t *testing.T, manifests string) (found []string) {
	t.Helper()
	out, failed := sluiceOn(t, manifests, "check", "-o", "json")
	var report struct {
		Findings []verdict.Finding `json:"findings"`
	}
	if err := json.Unmarshal([]byte(out), &report); err != nil {
		t.Fatalf("%v: %s", err, failed)
	}
	for _, finding := range report.Findings {
		if finding.Rule == "security/strimzi-ports-open" {
			found = append(found, fmt.Sprintf("%s: %s", finding.Severity, finding.Message))
		}
	}
	return found
}

func TestPortsWithoutAuthenticationMustBeStrictAndLimited(t *testing.T) {
	open := injected + kafkaResource("orders", security("none", "none"), "")
	const strict = "---\n{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: all, namespace: bus}, spec: {mtls: {mode: STRICT}}}\n"
	allow := func(source string) string {
		return strict + "---\n{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: nodes, namespace: bus}, spec: {rules: [{to: [{operation: {ports: ['9093']}}]}, " +
			"{from: [{source: {principals: [cluster.local/ns/bus/sa/orders-kafka, cluster.local/ns/operators/sa/operator]}}, {source: {" + source + "}}]}]}}\n"
	}
	limited := allow("principals: [cluster.local/ns/bus/sa/orders-entity-operator]")
	for name, test := range map[string]struct{ manifests, severity, cause string }{
		"Strimzi's defaults":     {manifests: injected + kafkaResource("orders", security("tls", "mtls"), "")},
		"limited":                {manifests: open + limited + clusterOperator},
		"no policy":              {open, "error", "no PeerAuthentication"},
		"TLS alone":              {injected + kafkaResource("orders", security("tls", "none"), ""), "error", "no PeerAuthentication"},
		"only in the status":     {injected + kafkaResource("orders", "", "status: {clusterSecurity: {authentication: {type: none}}},"), "error", "status.clusterSecurity"},
		"outside the mesh":       {strings.ReplaceAll(open, "istio-injection", "team") + limited, "error", "not in the mesh"},
		"only STRICT":            {open + strict, "error", "no enforced AuthorizationPolicy"},
		"PERMISSIVE":             {open + strings.Replace(limited, "STRICT", "PERMISSIVE", 1), "error", "makes it PERMISSIVE"},
		"a dry run":              {open + strings.Replace(limited, "name: nodes,", "name: nodes, annotations: {istio.io/dry-run: 'true'},", 1), "error", "no enforced"},
		"a namespace":            {open + allow("namespaces: [shop]") + clusterOperator, "error", "shop/*"},
		"a prefix":               {open + allow("principals: ['cluster.local/ns/bus/sa/orders-*']") + clusterOperator, "error", "bus/orders-*"},
		"a suffix":               {open + allow("principals: ['*/sa/orders-kafka']") + clusterOperator, "error", "*/orders-kafka"},
		"another cluster":        {open + allow("serviceAccounts: [bus/audit-kafka]") + clusterOperator, "error", "bus/audit-kafka"},
		"addresses":              {open + allow("ipBlocks: [10.0.0.0/8]") + clusterOperator, "warning", "source.ip"},
		"the operator is unseen": {open + limited, "warning", "may be the Cluster Operator"},
		"an unknown type":        {injected + kafkaResource("orders", security("none", "tokens"), ""), "warning", `"tokens"`},
		"not JSON":               {injected + kafkaResource("orders", "annotations: {strimzi.io/internal-cluster-security: none}", ""), "warning", "not a JSON object"},
		"an older Strimzi":       {open + strings.Replace(clusterOperator, "1.3.0", "1.2.0", 1), "warning", "takes effect with Strimzi 1.3"},
	} {
		t.Run(name, func(t *testing.T) {
			found := openPorts(t, test.manifests)
			differs := func(one string) bool {
				return !strings.HasPrefix(one, test.severity) || !strings.Contains(one, test.cause)
			}
			if (len(found) == 2) != (test.cause != "") || len(found) == 1 || slices.ContainsFunc(found, differs) {
				t.Errorf("got %q", found)
			}
		})
	}
}

func TestCompanionsClosePortsWithoutAuthentication(t *testing.T) {
	// The second cluster has Strimzi's own mutual TLS.
	clusters := injected + kafkaResource("orders", security("none", "none"), "") + kafkaResource("audit", "", "")
	out, failed := sluiceOn(t, clusters, "companions", "--all-clients")
	if strings.Count(out, "kind: PeerAuthentication") != 1 || !strings.Contains(out, "name: audit-kafka\n") || !strings.Contains(failed, "super user") {
		t.Errorf("without the operator:\n%s%s", out, failed)
	}

	all := clusters + clusterOperator + intruder
	if answer, _ := sluiceOn(t, all, "can-connect", "operators/tool", "orders-kafka-bootstrap.bus:9091", "-f"); !strings.HasPrefix(answer, "yes") {
		t.Errorf("before: %s", answer)
	}
	out, failed = sluiceOn(t, all, "companions", "--all-clients")
	if strings.Contains(out, "sa/tool") || !strings.Contains(failed, "does not admit") {
		t.Errorf("with the operator:\n%s%s", out, failed)
	}
	all += "---\n" + out
	if found := openPorts(t, all); found != nil {
		t.Errorf("after: %q\n%s", found, out)
	}
	sluiceOn(t, all, "check")
	for connection, answer := range connections(t) {
		if (answer == "no") != strings.HasPrefix(connection, "tool ") {
			t.Errorf("%s: %s", connection, answer)
		}
	}
}

func TestNoFixOpensPortsWithoutAuthentication(t *testing.T) {
	manifests := strings.Replace(injected, "operators, labels: {istio-injection: enabled}", "operators", 1) + kafkaResource("orders", security("none", "none"), "") + clusterOperator + intruder +
		"---\n{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: all, namespace: bus}, spec: {mtls: {mode: STRICT}}}\n"
	for _, command := range [][]string{{"check", "--complete"}, {"can-connect", "-o", "json", "-f"}} {
		if out, _ := sluiceOn(t, manifests, command...); !strings.Contains(out, "do not open ports 9090 and 9091") || strings.Contains(out, "PERMISSIVE") {
			t.Errorf("%s:\n%s", command[0], out)
		}
	}
}
