package featurefacts_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/verdict"
)

const (
	identityOnly = "identity: {ports: [9092], image: 'sluice:1', assumeProxy: true}"
	both         = "identity: {ports: [9092], image: 'sluice:1', assumeProxy: true, partitionACLs: true, oldProducers: [legacy/gateway]}"
	standard     = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
	counting     = "dev.sluice.kafka.CountingAuthorizer"

	namespace = `---
{apiVersion: v1, kind: Namespace, metadata: {name: kafka, labels: {istio-injection: enabled}}}
---
{apiVersion: v1, kind: Service, metadata: {name: kafka, namespace: kafka}, spec: {selector: {app: kafka}, ports: [{name: tcp-kafka, port: 9092}]}}
`
	role = `---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: orders, namespace: kafka}
rules:
- {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: ['orders#3', 'orders#4'], verbs: [read, write]}
- {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: ['refunds#0'], verbs: [read]}
`
	strimzi = `---
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: events, namespace: kafka}
spec:
  kafka:
    version: 4.2.0
    listeners:
    - {name: mesh, port: 9092, type: internal, tls: true, authentication: {type: custom, listenerConfig: {ssl.engine.factory.class: dev.sluice.kafka.MeshIdentitySslEngineFactory}}}
    authorization: {type: simple}
`
	koperator = `---
apiVersion: kafka.banzaicloud.io/v1beta1
kind: KafkaCluster
metadata: {name: events, namespace: kafka}
spec:
  readOnlyConfig: authorizer.class.name=` + counting + `
  brokers: [{id: 0}, {id: 1, readOnlyConfig: sluice.partition.enabled=true}]
`
	user = `---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: alice, namespace: kafka, labels: {strimzi.io/cluster: events}}
spec:
  authorization:
    type: simple
    acls:
    - {resource: {type: topic, name: 'orders#3'}, operations: [Write, Describe]}
`
)

// broker returns a StatefulSet that requests mesh identity, after replacing pairs of strings.
func broker(edits ...string) string {
	return strings.NewReplacer(edits...).Replace(`---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: first, namespace: kafka}
spec:
  serviceName: kafka
  template:
    metadata: {labels: {app: kafka}, annotations: {sluice.dev/principal-builder: enforce}}
    spec:
      serviceAccountName: kafka
      containers:
      - name: kafka
        image: apache/kafka:4.3.1
        env:
        - {name: KAFKA_PROCESS_ROLES, value: broker}
        - {name: KAFKA_LISTENERS, value: 'PLAINTEXT://:9092'}
        - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: ` + standard + `}
`)
}

func variable(name, value string) string {
	return fmt.Sprintf("        - {name: KAFKA_%s, value: '%s'}\n", name, value)
}

func job(arguments string) string {
	return `---
apiVersion: batch/v1
kind: Job
metadata: {name: acls, namespace: kafka}
spec:
  template:
    spec:
      containers:
      - name: acls
        image: apache/kafka:4.3.1
        command: [sh, -c, "kafka-acls.sh --bootstrap-server kafka:9092 --add ` + arguments + "\"]\n"
}

type testCase struct {
	name, settings, manifests string
	// want has "SEVERITY: TEXT" for each finding, where its message contains TEXT.
	want []string
}

// expect runs sluice check, and compares the findings of the rules whose names contain rule.
func expect(t *testing.T, rule string, tests []testCase) {
	t.Helper()
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			arguments := []string{"check", "-o", "json", "--fail-on", "never", "-"}
			if test.settings != "" {
				file := filepath.Join(t.TempDir(), "settings.yaml")
				if err := os.WriteFile(file, []byte(test.settings), 0o600); err != nil {
					t.Fatal(err)
				}
				arguments = append(arguments, "--settings", file)
			}
			var out, failed bytes.Buffer
			var report struct {
				Findings []verdict.Finding `json:"findings"`
			}
			if code := cli.Run(t.Context(), arguments, strings.NewReader(test.manifests), &out, &failed); code != 0 || json.Unmarshal(out.Bytes(), &report) != nil {
				t.Fatalf("exit code %d: %s%s", code, &failed, &out)
			}
			found := slices.DeleteFunc(report.Findings, func(f verdict.Finding) bool { return !strings.Contains(f.Rule, rule) })
			for _, f := range found {
				t.Logf("%d: %s: %s", f.Line, f.Severity, f.Message)
			}
			if !slices.EqualFunc(found, test.want, func(f verdict.Finding, want string) bool {
				severity, text, _ := strings.Cut(want, ": ")
				return string(f.Severity) == severity && strings.Contains(f.Message, text) && f.Line > 0
			}) {
				t.Errorf("want %q", test.want)
			}
		})
	}
}

func TestGrantsAreCheckedAgainstTheBrokers(t *testing.T) {
	plain := broker("sluice.dev/principal-builder: enforce", "")
	manual := broker("sluice.dev/principal-builder: enforce", "", standard, counting) + variable("SLUICE_PARTITION_ACLS", "true")
	enabled := strings.Replace(strimzi, "{type: simple}", "{type: custom, supportsAdminApi: true, authorizerClass: "+counting+"}\n    config: {sluice.partition.acls: true}", 1)
	off := func(why string) []string { return []string{"error: orders#3, orders#4 has no effect", "error: " + why} }
	expect(t, "acl/partition-acls-off", []testCase{
		{"the setting is on", both, namespace + broker() + role, nil},
		{"the setting is off", identityOnly, namespace + broker() + role, off("StatefulSet kafka/first: the broker config lacks sluice.partition.acls=true; enable the setting")},
		{"the settings are not given", "", namespace + broker() + role, []string{"info: --settings"}},
		{"no settings could help", "", namespace + broker("4.3.1", "4.99.0") + role, off("Kafka 4.99.0")},
		{"no mesh identity", both, namespace + plain + role, off("only applies to brokers with mesh identity")},
		{"the namespace may request identity", both, plain + role, []string{"info: pass the Namespace"}},
		{"configured by hand", "", namespace + manual + role, nil},
		{"a custom authorizer", both, namespace + broker(standard, "a.B") + role, off("a.B")},
		{"an unreadable property", identityOnly, namespace + broker(standard, counting) + "        envFrom: [{secretRef: {name: more}}]\n" + role, []string{"info: is unknown"}},
		{"a pinned plugin", both, namespace + broker() + "      initContainers: [{name: sluice-principal, image: 'sluice:0'}]\n" + role, []string{"info: pins plugin version 0"}},
		{"a mixed cluster", both, namespace + broker() + broker("first", "second") + variable("SLUICE_PARTITION_ACLS", "false") + role, []string{"warning: kafka/second", "warning: kafka/second"}},
		{"no brokers", both, role, []string{"info: no brokers were found"}},
		{"a team's Role", identityOnly + "\nroles: {namespaces: [kafka]}", namespace + broker() + strings.Replace(role, "namespace: kafka", "namespace: shop", 1), off("kafka/first")},
		{"brokers that the Role may not be for", identityOnly, namespace + broker() + strings.Replace(role, "namespace: kafka", "namespace: shop", 1), []string{"warning: kafka/first", "warning: kafka/first"}},
		{"a ClusterRole", identityOnly, namespace + broker() + strings.Replace(role, "kind: Role", "kind: ClusterRole", 1), nil},
		{"a Strimzi resource that inject has not changed", both, namespace + strimzi + user, []string{"error: run sluice inject"}},
		{"a Strimzi resource that it has", "", namespace + enabled + user + role, nil},
		{"a KafkaUser alone", "", user, []string{"info: Kafka events was not found"}},
		{"a command", identityOnly, namespace + broker() + job("--allow-principal User:$CLIENT --producer --topic orders#3"), []string{"error: orders#3"}},
	})
}

func TestACLsThatLookLikeGrants(t *testing.T) {
	allow := func(arguments string) string { return job("--allow-principal User:a " + arguments) }
	expect(t, "acl/mistaken-partition", []testCase{
		{"a producer grant", "", allow("--producer --topic orders#3") + user + role, nil},
		{"a group", "", allow("--operation Read --group a#b"), nil},
		{"a variable", "", allow("--operation Read --topic orders#$N"), nil},
		{"a leading zero", "", allow("--consumer --group g --topic orders#03"), []string{"warning: leading zeros"}},
		{"a prefix", "", allow("--operation Read --topic orders# --resource-pattern-type prefixed"), []string{"warning: must be literal"}},
		{"a host", "", allow("--operation Read --topic orders#3 --allow-host 10.0.0.1"), []string{"warning: host *"}},
		{"another operation", "", allow("--operation Delete --topic orders#3"), []string{"warning: only Read and Write"}},
		{"a deny", "", job("--deny-principal User:a --operation Read --topic orders#3"), []string{"warning: does not restrict"}},
	})
}

func TestRequestedFeaturesThatAreOff(t *testing.T) {
	const accounts = "---\n{apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: legacy, uid: '1'}}\n"
	zooKeeper := broker("KAFKA_PROCESS_ROLES, value: broker", "KAFKA_ZOOKEEPER_CONNECT, value: 'zk:2181'", "4.3.1", "3.9.1", standard, "kafka.security.authorizer.AclAuthorizer")
	plain := broker("sluice.dev/principal-builder: enforce", "")
	expect(t, "identity/feature-off", []testCase{
		{"both work", both, namespace + broker(), nil},
		{"neither is requested", identityOnly, namespace + broker("4.3.1", "4.99.0"), nil},
		{"a cluster without mesh identity", both, namespace + plain, nil},
		{"a cluster that opts out", both, namespace + broker() + variable("SLUICE_PARTITION_ACLS", "false") + variable("SLUICE_OLD_PRODUCERS", ""), nil},
		{"a newer Kafka", both, namespace + broker("4.3.1", "4.99.0"), []string{"warning: Kafka 4.99.0", "warning: Kafka 4.99.0"}},
		{"no version", both, namespace + broker("4.3.1", "latest"), []string{"info: version is unknown", "warning: authorizer was not replaced"}},
		{"ZooKeeper mode", both, namespace + zooKeeper, []string{"warning: ZooKeeper mode"}},
		{"Confluent Server", both, namespace + broker("apache/kafka:4.3.1", "confluentinc/cp-server:8.1.0"), []string{"warning: Confluent Server"}},
		{"an outdated list", both, namespace + broker() + variable("SLUICE_OLD_PRODUCERS", "plant/meter"), []string{"warning: not translated for legacy/gateway"}},
		{"an invalid list", both, namespace + broker() + variable("SLUICE_OLD_PRODUCERS", "gateway"), []string{"error: does not start"}},
		{"a trailing comma", identityOnly, namespace + broker() + variable("SLUICE_OLD_PRODUCERS", "a/b,"), []string{"error: does not start"}},
		{"an invalid switch", identityOnly, namespace + broker() + variable("SLUICE_PARTITION_ACLS", "yes"), []string{"error: neither true nor false"}},
		{"a mistyped property", identityOnly, namespace + broker() + variable("SLUICE_PARTITION_GRANTS", "true"), []string{`error: no property "sluice.partition.grants"`}},
		{"a mistyped property without the plugin", both, namespace + plain + variable("SLUICE_OLD_PRODUCER", "a/b"), nil},
		{"a mistyped property of a Strimzi resource", "", namespace + strimzi + "    config: {sluice.old.producer: a/b}\n", []string{"error: no property"}},
		{"a mistyped property of one Koperator broker", "", koperator, []string{"error: no property"}},
		{"a size with a unit", both, namespace + broker() + variable("SLUICE_OLD_PRODUCERS_REQUEST_MAX_BYTES", "1Mi"), []string{"error: not an integer from 1024"}},
		{"a size below its range", identityOnly, namespace + broker() + variable("SLUICE_OLD_PRODUCERS_DECOMPRESSED_MAX_BYTES", "65535"), []string{"error: from 65536"}},
		{"the largest size", both, namespace + broker() + variable("SLUICE_OLD_PRODUCERS_REQUEST_MAX_BYTES", "268435456"), nil},
		{"a size from a config provider", both, namespace + broker() + variable("SLUICE_OLD_PRODUCERS_REQUEST_MAX_BYTES", "${env:SIZE}"), nil},
		{"a Kafka that accepts old producers", both, namespace + broker("4.3.1", "3.7.2"), []string{"warning: partition ACLs are off"}},
		{"a missing account", both, namespace + broker() + accounts, []string{"warning: do not exist: legacy/gateway"}},
		{"properties without what they need", "", namespace + plain + variable("SLUICE_OLD_PRODUCERS", "a/b") + variable("SLUICE_PARTITION_ACLS", "true"),
			[]string{"warning: no listener uses mesh identity", "warning: is not " + counting}},
		{"a Strimzi resource that inject has not changed", both, namespace + strimzi, []string{"warning: run sluice inject", "warning: run sluice inject"}},
	})
}

func TestListedOldProducersAreNotReportedAsRejected(t *testing.T) {
	const client = `{apiVersion: v1, kind: Pod, metadata: {name: a, namespace: legacy}, spec: {serviceAccountName: gateway, containers: [
  {name: a, image: 'a:1', env: [{name: RDKAFKA_API_VERSION_REQUEST, value: 'false'}]}]}}`
	expect(t, "versions/old-protocol", []testCase{
		{"listed", both, client, []string{"info: can only produce"}},
		{"not listed", identityOnly, client, []string{"warning: Kafka 4 rejects"}},
	})
}
