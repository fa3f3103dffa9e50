package companions_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/verdict"
)

// randomStrimzi returns a Strimzi cluster with its namespaces and a client, and its operator.
func randomStrimzi(r *rand.Rand) (cluster, operator string) {
	pick := func(options ...string) string { return options[r.IntN(len(options))] }
	template := func() string {
		return "template: {pod: {metadata: {" + pick("", "", "", "labels: {team: data}", "labels: {sidecar.istio.io/inject: 'false'}", "labels: {sidecar.istio.io/inject: 'true'}",
			"annotations: {traffic.sidecar.istio.io/excludeOutboundPorts: '9090,9091'}") + "}}}"
	}
	pool := func(name, roles string) string {
		return fmt.Sprintf("{apiVersion: kafka.strimzi.io/v1beta2, kind: KafkaNodePool, metadata: {name: %s, namespace: bus, labels: {strimzi.io/cluster: orders}}, spec: {replicas: %s, roles: [%s], %s}}",
			name, pick("1", "3"), roles, pick("", "", template()))
	}
	documents := []string{
		"{apiVersion: v1, kind: Namespace, metadata: {name: bus, labels: {" + pick(sidecars, sidecars, ambient) + "}}}",
		meshConfig(pick(hbone, hbone, noHBONE)),
		// Strimzi's own NetworkPolicies do not allow HBONE.
		"{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: hbone, namespace: bus}, spec: {podSelector: {}, ingress: [{}]}}",
		"{apiVersion: v1, kind: Namespace, metadata: {name: operators, labels: {" + pick("", sidecars, sidecars, ambient, ambient) + "}}}",
		"{apiVersion: kafka.strimzi.io/v1beta2, kind: KafkaConnect, metadata: {name: sinks, namespace: " + pick("bus", "operators") + "}, spec: {bootstrapServers: 'orders-kafka-bootstrap.bus:9092'}}",
	}
	replicas, zooKeeper := "", ""
	switch r.IntN(4) {
	case 0:
		documents = append(documents, pool("dual", "broker, controller"))
	case 1:
		replicas, zooKeeper = "replicas: 3,", "zookeeper: {replicas: 3, "+template()+"},"
	default:
		documents = append(documents, pool("data", "broker"), pool("vote", "controller"))
	}
	documents = append(documents, fmt.Sprintf("{apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, metadata: {name: orders, namespace: bus}, "+
		"spec: {%s %s %s kafka: {%s listeners: [{name: plain, port: 9092, type: internal, tls: false}], %s}}}",
		zooKeeper, pick("", "entityOperator: {userOperator: {}, "+template()+"},"), pick("", "cruiseControl: {},", "kafkaExporter: {"+template()+"},"), replicas, template()))
	return strings.Join(documents, "\n---\n"), "{apiVersion: apps/v1, kind: Deployment, metadata: {name: strimzi, namespace: operators}, spec: {template: {metadata: {labels: {strimzi.io/kind: cluster-operator}}, spec: " +
		"{serviceAccountName: strimzi, containers: [{name: o, args: [/opt/strimzi/bin/cluster_operator_run.sh]}]}}}}"
}

// connections returns can-connect's answer for each connection in the current directory.
func connections(t *testing.T) map[string]string {
	t.Helper()
	var out, failed bytes.Buffer
	cli.Run(t.Context(), []string{"can-connect", "-o", "json", "-f", "."}, strings.NewReader(""), &out, &failed)
	var all []struct {
		From   verdict.Object `json:"from"`
		To     string         `json:"to"`
		Answer string         `json:"answer"`
	}
	if err := json.Unmarshal(out.Bytes(), &all); err != nil {
		t.Fatalf("%v: %s", err, failed.String())
	}
	answers := map[string]string{}
	for _, one := range all {
		answers[one.From.Name+" to "+one.To] = one.Answer
	}
	return answers
}

// The operator runs in every case, but is passed to companions in only half of them.
func TestStrimziCompanionsBlockNoConnection(t *testing.T) {
	r := rand.New(rand.NewPCG(35, 1))
	locked := 0
	for i := range 150 {
		t.Chdir(t.TempDir())
		cluster, operator := randomStrimzi(r)
		unguarded := i%3 == 0 && !strings.Contains(cluster, "zookeeper")
		if unguarded {
			cluster = strings.Replace(cluster, "kind: Kafka, metadata: {", "kind: Kafka, metadata: {"+security("none", "none")+", ", 1)
		}
		for name, text := range map[string]string{"cluster.yaml": cluster, "operator.yaml": operator} {
			if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		before, shown := connections(t), r.IntN(2) == 0
		arguments := []string{"companions", "--all-clients", "cluster.yaml"}
		if shown {
			arguments = append(arguments, "--context-file", "operator.yaml")
		}
		var out, stderr bytes.Buffer
		if code := cli.Run(t.Context(), arguments, strings.NewReader(""), &out, &stderr); code != 0 {
			t.Fatalf("exit code %d: %s\n%s", code, stderr.String(), cluster)
		}
		if unguarded && strings.Contains(out.String(), "PERMISSIVE") {
			t.Fatalf("a port without authentication is opened\n%s\n---\n%s", cluster, out.String())
		}
		if strings.Contains(out.String(), "- '8443'") {
			locked++
		}
		if err := os.WriteFile("mesh.yaml", out.Bytes(), 0o600); err != nil {
			t.Fatal(err)
		}
		for connection, answer := range connections(t) {
			if before[connection] == "yes" && answer != "yes" {
				t.Fatalf("%s is now %q (operator shown: %t)\n%s\n---\n%s", connection, answer, shown, cluster, out.String())
			}
		}
	}
	if locked < 5 {
		t.Errorf("only %d cases got a policy for Strimzi's own ports", locked)
	}
}
