package apiserver

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/cli"
)

// flowObjects has a Strimzi cluster with a KafkaUser, and plain brokers with a Role. No pod becomes
// ready, so all connections are blocked.
const flowObjects = `apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: bus, namespace: NAMESPACE}
spec:
  kafka:
    authorization: {type: simple}
    listeners: [{name: tls, port: 9093, type: internal, tls: true, authentication: {type: tls}}]
  entityOperator: {userOperator: {}}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: ledger, namespace: NAMESPACE, labels: {strimzi.io/cluster: bus}}
spec:
  authentication: {type: tls}
  authorization: {type: simple, acls: [{resource: {type: topic, name: pay, patternType: prefix}, operations: [Read]}]}
status: {observedGeneration: 1, conditions: [{type: Ready, status: "True"}]}
---
apiVersion: v1
kind: Service
metadata: {name: bus-kafka-bootstrap, namespace: NAMESPACE}
spec: {selector: {strimzi.io/cluster: bus, strimzi.io/kind: Kafka, strimzi.io/name: bus-kafka}, ports: [{name: tcp-tls, port: 9093}]}
---
apiVersion: v1
kind: Pod
metadata:
  name: bus-pool-0
  namespace: NAMESPACE
  labels: {strimzi.io/cluster: bus, strimzi.io/kind: Kafka, strimzi.io/name: bus-kafka, strimzi.io/broker-role: "true", strimzi.io/component-type: kafka}
spec:
  containers: [{name: kafka, image: "quay.io/strimzi/kafka:0.49.0-kafka-4.1.0", args: [/opt/kafka/kafka_run.sh]}]
---
apiVersion: v1
kind: Pod
metadata: {name: ledger, namespace: NAMESPACE}
spec:
  containers: [{name: app, image: example.org/app, env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "bus-kafka-bootstrap:9093"}]}]
  volumes: [{name: user, secret: {secretName: ledger}}]
---
apiVersion: v1
kind: Service
metadata: {name: plain, namespace: NAMESPACE}
spec: {selector: {app: plain}, ports: [{name: tcp-kafka, port: 9092}]}
---
apiVersion: v1
kind: Pod
metadata: {name: plain, namespace: NAMESPACE, labels: {app: plain}}
spec:
  containers:
  - name: kafka
    image: apache/kafka:4.1.0
    env:
    - {name: KAFKA_PROCESS_ROLES, value: broker}
    - {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092"}
    - {name: KAFKA_ADVERTISED_LISTENERS, value: "PLAINTEXT://plain:9092"}
    - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
---
apiVersion: v1
kind: Pod
metadata: {name: till, namespace: NAMESPACE}
spec:
  containers: [{name: app, image: example.org/app, env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "plain:9092"}]}]
---
apiVersion: v1
kind: Pod
metadata: {name: typo, namespace: NAMESPACE}
spec:
  containers: [{name: app, image: example.org/app, env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "plian:9092"}]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: orders, namespace: NAMESPACE}
rules: [{apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [orders], verbs: [write]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: orders, namespace: NAMESPACE, labels: {kafka.sluice.dev/cluster: plain}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: orders}
subjects: [{kind: User, name: "User:ANONYMOUS"}]
`

func TestAuditShowsTheTopicsOfClients(t *testing.T) {
	for _, kind := range []string{"Kafka", "KafkaUser"} {
		installKind(t, strimziKind(kind))
	}
	namespace := newNamespace(t, nil, nil)
	applyText(t, strings.ReplaceAll(flowObjects, "NAMESPACE", namespace))
	withoutRoles := restrictedConfig(t, namespace, []rbacv1.PolicyRule{{
		APIGroups: []string{"", "apps", "admissionregistration.k8s.io", "policy", "batch", "kafka.strimzi.io"}, Resources: []string{"*"}, Verbs: []string{"get", "list", "watch"},
	}})
	declared := []string{"/bus declared ledger [{pay true no yes }] ", "/plain declared till [{orders false yes no }] ", " unknown typo [] the ACLs are unknown"}
	for name, test := range map[string]struct {
		arguments string
		want      []string
		says      string
	}{
		"declared":       {"--kubeconfig " + adminConfig(t), declared, ""},
		"no broker runs": {"--live --kubeconfig " + adminConfig(t), declared, "so the declared ones are shown"},
		"Roles cannot be listed": {"--kubeconfig " + withoutRoles, []string{
			"/bus declared ledger [{pay true no unknown }] the ACLs are unknown", "/plain declared till [] the ACLs are unknown", declared[2],
		}, `cannot list resource \"roles\"`},
	} {
		var out, failed bytes.Buffer
		cli.Run(t.Context(), strings.Fields("audit -o json -n "+namespace+" "+test.arguments), strings.NewReader(""), &out, &failed)
		var report audit.Report
		if err := json.Unmarshal(out.Bytes(), &report); err != nil {
			t.Fatalf("%s: %v\n%s", name, err, failed.String())
		}
		var got []string
		for _, cluster := range report.Flows {
			for _, client := range cluster.Clients {
				got = append(got, fmt.Sprintf("%s %s %s %v %s", strings.TrimPrefix(cluster.Name, namespace), cluster.ACLs, client.Workload.Name, client.Topics, client.Unknown))
			}
		}
		if !slices.Equal(got, test.want) || !strings.Contains(out.String(), test.says) {
			t.Errorf("%s: got %q\n%+v\n%s", name, got, report.Flows, failed.String())
		}
	}
}
