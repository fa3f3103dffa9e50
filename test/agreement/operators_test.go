package agreement

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/cli"
)

// operatedCluster is the cluster bus/log under one operator, which runs in the namespace ops. It has
// three brokers, separate controllers, an authorizer, and a plaintext listener on port 9092.
type operatedCluster struct {
	name, resource, manager string
	// bootstrap is the Service for clients, and lastBroker the host that the third broker advertises.
	bootstrap, lastBroker string
	// lacking is the rule about missing companions.
	lacking string
}

var operatedClusters = []operatedCluster{{
	name: "Strimzi", bootstrap: "log-kafka-bootstrap", lastBroker: "log-data-2.log-kafka-brokers.bus", lacking: "mesh/strimzi-objects-missing",
	manager: `{name: o, image: "quay.io/strimzi/operator:1.2.0", args: [/opt/strimzi/bin/cluster_operator_run.sh], env: [{name: STRIMZI_NAMESPACE, value: bus}]}`,
	resource: `apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: log, namespace: bus}
spec:
  kafka:
    authorization: {type: simple}
    listeners: [{name: plain, port: 9092, type: internal, tls: false}]
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: data, namespace: bus, labels: {strimzi.io/cluster: log}}
spec: {replicas: 3, roles: [broker], storage: {type: persistent-claim, size: 1Gi}}
status: {nodeIds: [0, 1, 2]}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: vote, namespace: bus, labels: {strimzi.io/cluster: log}}
spec: {replicas: 3, roles: [controller], storage: {type: persistent-claim, size: 1Gi}}
status: {nodeIds: [3, 4, 5]}`,
}, {
	name: "Koperator", bootstrap: "log-all-broker", lastBroker: "log-2.bus", lacking: "mesh/koperator-objects-missing",
	manager: `{name: o, image: "ghcr.io/adobe/koperator:0.29.0", command: [/manager], args: [--cert-manager-namespace=certs, --namespaces=bus]}`,
	resource: `apiVersion: kafka.banzaicloud.io/v1beta1
kind: KafkaCluster
metadata: {name: log, namespace: bus}
spec:
  kRaft: true
  cruiseControlConfig: {cruiseControlEndpoint: "balancer.tools:8090"}
  readOnlyConfig: authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
  brokerConfigGroups:
    data: {processRoles: [broker], serviceAccountName: log}
    vote: {processRoles: [controller], serviceAccountName: log, brokerAnnotations: {sidecar.istio.io/rewriteAppHTTPProbers: "false"}}
  brokers:
    - {id: 0, brokerConfigGroup: data}
    - {id: 1, brokerConfigGroup: data}
    - {id: 2, brokerConfigGroup: data}
    - {id: 3, brokerConfigGroup: vote}
    - {id: 4, brokerConfigGroup: vote}
    - {id: 5, brokerConfigGroup: vote}
  listenersConfig:
    sslSecrets: {tlsSecretName: log-ca, create: true}
    internalListeners:
      - {name: internal, type: ssl, containerPort: 29092, usedForInnerBrokerCommunication: true}
      - {name: controller, type: ssl, containerPort: 29093, usedForControllerCommunication: true}
      - {name: plain, type: plaintext, containerPort: 9092}`,
}}

const operatedSetup = `apiVersion: v1
kind: List
items:
  - {apiVersion: v1, kind: Namespace, metadata: {name: bus, labels: {istio-injection: enabled}}}
  - {apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {istio-injection: enabled}}}
  - {apiVersion: v1, kind: Namespace, metadata: {name: ops, labels: {istio-injection: "enabled"}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: manager, namespace: ops}
spec:
  selector: {matchLabels: {app: manager}}
  template:
    metadata: {labels: {app: manager, strimzi.io/kind: cluster-operator}}
    spec: {serviceAccountName: manager, containers: [MANAGER]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: till, namespace: shop}
spec:
  selector: {matchLabels: {app: till}}
  template:
    metadata: {labels: {app: till}}
    spec: {serviceAccountName: till, containers: [{name: app, image: example.com/till:1, env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "SERVICE.bus:9092"}]}]}
---
`

func (c *operatedCluster) manifests() string {
	return strings.NewReplacer("MANAGER", c.manager, "SERVICE", c.bootstrap).Replace(operatedSetup) + c.resource + "\n"
}

// answersFrom returns the distinct answers for the connections of a namespace, sorted.
func answersFrom(all []connection, namespace string) string {
	var found []string
	for _, one := range all {
		if one.From.Namespace == namespace {
			found = append(found, one.Answer)
		}
	}
	slices.Sort(found)
	return strings.Join(slices.Compact(found), ",")
}

func TestBothOperatorsGetTheSameAnswers(t *testing.T) {
	const (
		strict = "---\napiVersion: security.istio.io/v1\nkind: PeerAuthentication\nmetadata: {name: default, namespace: bus}\nspec: {mtls: {mode: STRICT}}\n"
		allow  = "---\napiVersion: security.istio.io/v1\nkind: AuthorizationPolicy\nmetadata: {name: only, namespace: bus}\nspec: {rules: [{from: [{source: {namespaces: [%]}}]}]}\n"
	)
	only := func(namespaces string) string { return strings.Replace(allow, "%", namespaces, 1) }
	for _, test := range []struct {
		name, old, new, more string
		// The answers for the client, the operator and the nodes. With a no, check must report rule.
		shop, ops, bus, rule string
	}{
		{name: "healthy", more: strict, shop: "yes", ops: "yes", bus: "yes"},
		{name: "operator without a sidecar", old: `"enabled"`, new: "disabled", more: strict, shop: "yes", ops: "no", bus: "yes", rule: "mesh/operator-cut-off"},
		{name: "policy without the operator", more: only("bus, shop"), shop: "yes", ops: "no", bus: "yes", rule: "mesh/operator-cut-off"},
		{name: "policy without the nodes", more: only("ops, shop"), shop: "yes", ops: "yes", bus: "no", rule: "mesh/nodes-cut-off"},
		{name: "policy without the client", more: only("bus, ops"), shop: "no", ops: "yes", bus: "yes", rule: "mesh/client-cut-off"},
		{name: "wrong port", old: ".bus:9092", new: ".bus:9095", shop: "no", ops: "yes", bus: "yes", rule: "mesh/client-cut-off"},
		{name: "client with TLS", old: `.bus:9092"}`, new: `.bus:9092"}, {name: KAFKA_SECURITY_PROTOCOL, value: SSL}`, shop: "no", ops: "yes", bus: "yes", rule: "mesh/client-cut-off"},
	} {
		for _, cluster := range operatedClusters {
			t.Run(test.name+"/"+cluster.name, func(t *testing.T) {
				file := write(t, strings.Replace(cluster.manifests(), test.old, test.new, 1)+test.more)
				all := connections(t, file)
				for namespace, want := range map[string]string{"shop": test.shop, "ops": test.ops, "bus": test.bus} {
					if got := answersFrom(all, namespace); got != want {
						t.Errorf("can-connect from %s: %s, want %s\n%s", namespace, got, want, sluice(t, "can-connect", "-f", file))
					}
				}
				var blocked []string
				for _, finding := range findings(t, "--complete", file) {
					if rule, _, _ := strings.Cut(finding, " "); strings.HasSuffix(rule, "-cut-off") {
						blocked = append(blocked, rule)
					}
				}
				if got := strings.Join(slices.Compact(blocked), ","); got != test.rule {
					t.Errorf("check reports %q, want %q", got, test.rule)
				}
			})
		}
	}
}

func TestEveryBrokerOfAnOperatorHasItsAddress(t *testing.T) {
	for _, cluster := range operatedClusters {
		file := write(t, cluster.manifests())
		for host, exists := range map[string]bool{cluster.lastBroker: true, strings.Replace(cluster.lastBroker, "2", "7", 1): false} {
			if all := decode[[]connection](t, "can-connect", "deploy/till", host+":9092", "-f", file); len(all) != 1 || (all[0].Answer == "yes") != exists {
				t.Errorf("%s exists: %t, but got %+v", host, exists, all)
			}
		}
	}
}

func TestCompanionsOfBothOperatorsAdmitOnlyKnownClients(t *testing.T) {
	for _, cluster := range operatedClusters {
		t.Run(cluster.name, func(t *testing.T) {
			file := write(t, cluster.manifests())
			if got := findings(t, "--complete", file); !slices.Contains(got, cluster.lacking+" log") {
				t.Errorf("without companions, check reports %q", got)
			}
			policies := write(t, strings.ReplaceAll(string(sluice(t, "companions", file)), "istio.io/dry-run", "example.com/enforced"))
			if got := findings(t, "--complete", file, policies); slices.Contains(got, cluster.lacking+" log") {
				t.Errorf("with companions, check reports %q", got)
			}
			stranger := write(t, `apiVersion: v1
kind: Pod
metadata: {name: curious, namespace: lab, labels: {sidecar.istio.io/inject: "true"}}
spec: {containers: [{name: app, image: example.com/app:1, env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "`+cluster.bootstrap+`.bus:9092"}]}]}`)
			all := connections(t, file, policies, stranger)
			for namespace, want := range map[string]string{"shop": "yes", "ops": "yes", "bus": "yes", "lab": "no"} {
				if got := answersFrom(all, namespace); got != want {
					t.Errorf("from %s: %s, want %s\n%+v", namespace, got, want, all)
				}
			}
		})
	}
}

func TestZooKeepersPolicyAdmitsKoperatorsPods(t *testing.T) {
	cluster := strings.NewReplacer("kRaft: true", `zkAddresses: ["zookeeper.events:2181"]`, `cruiseControlEndpoint: "balancer.tools:8090"`, "serviceAccountName: balancer")
	zooKeeper, kafka := "../edits/deployments/zookeeper.yaml", write(t, cluster.Replace(operatedClusters[1].manifests()))
	policies := write(t, string(sluice(t, "companions", "--all-clients", zooKeeper, kafka)))
	for client, want := range map[string]string{"pod/log-0": "yes", "deploy/log-cruisecontrol": "yes", "deploy/till": "no"} {
		if all := decode[[]connection](t, "can-connect", client, "zookeeper.events:2181", "-f", zooKeeper, "-f", kafka, "-f", policies); len(all) != 1 || all[0].Answer != want {
			t.Errorf("%s: want %s, got %+v", client, want, all)
		}
	}
}

func TestRolesNeedMeshIdentityUnderBothOperators(t *testing.T) {
	settings := write(t, "{mutators: {principal-builder: enforce}, identity: {ports: [9092]}}")
	for _, cluster := range operatedClusters {
		t.Run(cluster.name, func(t *testing.T) {
			plain := write(t, cluster.manifests())
			injected := write(t, string(sluice(t, "inject", "--settings", settings, "--istio-version", "1.29", plain)))
			role := write(t, string(sluice(t, "acl", "grant", "produce", "sales", "--as", "sa/till", "-n", "shop", "-f", injected)))
			for _, test := range []struct{ file, topic, principal, answer string }{
				{plain, "sales", "User:ANONYMOUS", "no"},
				{injected, "sales", "User:spiffe://cluster.local/ns/shop/sa/till", "yes"},
				{injected, "wages", "User:spiffe://cluster.local/ns/shop/sa/till", "no"},
			} {
				out := string(sluice(t, "can-i", "write", "topic/"+test.topic, "--as", "deploy/till", "-n", "shop", "-f", test.file, "-f", role))
				if !strings.HasPrefix(out, test.answer) || !strings.Contains(out, test.principal) {
					t.Errorf("want %s for %s on %s:\n%s", test.answer, test.principal, test.topic, out)
				}
			}
			if got := findings(t, plain); !slices.Contains(got, "acl/listener-without-authentication log") {
				t.Errorf("check does not report the anonymous listener: %q", got)
			}
		})
	}
}

func TestCommandsListWhatTheySkipForOtherOperators(t *testing.T) {
	for file, want := range map[string]string{"confluent.yaml": "Confluent for Kubernetes creates", "zookeeper-operator.yaml": "Pravega's operator creates"} {
		for _, command := range []string{"check", "companions", "can-connect -f", "can-i write topic/sales --principal User:till -f"} {
			var out bytes.Buffer
			cli.Run(t.Context(), append(strings.Fields(command), "../edits/deployments/"+file), strings.NewReader(""), &out, &out)
			if !strings.Contains(out.String(), want) {
				t.Errorf("%s %s lacks %q:\n%s", command, file, want, &out)
			}
		}
	}
}
