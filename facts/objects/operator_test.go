package objects_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
)

func TestStrimziOperatorStrictCluster(t *testing.T) {
	const (
		deployed = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: operator, namespace: operators}, spec: {template: {spec: {containers: [{name: o, args: [/opt/strimzi/bin/cluster_operator_run.sh], env: [{name: STRIMZI_NAMESPACE, value: "other,streams"}]}]}}}}`
		state    = `
apiVersion: v1
kind: Namespace
metadata: {name: streams, labels: {istio-injection: enabled}}
---
apiVersion: v1
kind: Namespace
metadata: {name: operators}
---
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: events, namespace: streams}
spec: {kafka: {template: {pod: {metadata: {annotations: {example.com/team: events}}}}}}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: brokers, namespace: streams, labels: {strimzi.io/cluster: events}}
spec: {roles: [broker, controller], template: {pod: {metadata: {labels: {tier: data}}}}}
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata: {name: default, namespace: streams}
spec: {mtls: {mode: STRICT}}
`
		permissive = "spec: {mtls: {mode: STRICT}, selector: {matchLabels: {strimzi.io/name: events-kafka}}, portLevelMtls: {"
	)
	for _, test := range []struct{ name, old, new, want string }{
		{"strict brokers", "", "", "streams/events"},
		{"permissive brokers", "STRICT", "PERMISSIVE", ""},
		{"one permissive port", "spec: {mtls: {mode: STRICT}}", permissive + "9091: {mode: PERMISSIVE}}}", "streams/events"},
		{"all but the agent's port", "spec: {mtls: {mode: STRICT}}", permissive + "9090: {mode: PERMISSIVE}, 9091: {mode: PERMISSIVE}}}", "streams/events"},
		{"all three ports", "spec: {mtls: {mode: STRICT}}", permissive + "8443: {mode: PERMISSIVE}, 9090: {mode: PERMISSIVE}, 9091: {mode: PERMISSIVE}}}", ""},
		{"brokers outside the mesh", ", labels: {istio-injection: enabled}", "", ""},
		{"brokers with injection disabled", "labels: {tier: data}", "labels: {sidecar.istio.io/inject: 'false'}", ""},
		{"ports that bypass the proxy", "labels: {tier: data}", `annotations: {traffic.sidecar.istio.io/excludeInboundPorts: "9090,9091,8443"}`, ""},
		{"a bypass that the pool's template replaces", "example.com/team: events", `traffic.sidecar.istio.io/excludeInboundPorts: "9090,9091,8443"`, "streams/events"},
	} {
		changed := strings.Replace(state, test.old, test.new, 1)
		facts := factstest.Named(policies.ObjectFacts(t.Context(), factstest.Read(t, deployed).Root, "", factstest.Described(t, changed))[0])
		if facts["strict_cluster"] != test.want || facts["in_mesh"] != "no" {
			t.Errorf("%s: strict_cluster is %q and in_mesh %v", test.name, facts["strict_cluster"], facts["in_mesh"])
		}
	}
	for watched, want := range map[string]string{
		`value: "*"`: "streams/events",
		`value: ""`:  "streams/events",
		// The default Strimzi installation.
		"valueFrom: {fieldRef: {fieldPath: metadata.namespace}}":          "",
		"valueFrom: {configMapKeyRef: {name: operator, key: namespaces}}": "",
	} {
		manifest := strings.Replace(deployed, `value: "other,streams"`, watched, 1)
		if facts := factstest.Named(policies.ObjectFacts(t.Context(), factstest.Read(t, manifest).Root, "", factstest.Described(t, state))[0]); facts["strict_cluster"] != want {
			t.Errorf("with %s strict_cluster is %q, want %q", watched, facts["strict_cluster"], want)
		}
	}
}

func TestMentioningAnOperatorIsNotAnOperator(t *testing.T) {
	for _, command := range []string{"[kubectl, wait, deployment/zookeeper-operator]", "[/manager, --leader-elect]"} {
		manifest := "{apiVersion: apps/v1, kind: Deployment, metadata: {name: d, namespace: operators}, spec: {template: {spec: {containers: [{name: c, command: " + command + "}]}}}}"
		for _, sheet := range policies.ObjectFacts(t.Context(), factstest.Read(t, manifest).Root, "", factstest.Described(t, "")) {
			if sheet.Subject == facts.Operator {
				t.Errorf("%s was recognized as an operator", command)
			}
		}
	}
}

func TestOtherOperatorsStrictCluster(t *testing.T) {
	const (
		koperator = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: operator, namespace: operators}, spec: {template: {spec: {containers: [{name: o, command: [/manager], args: [--cert-manager-namespace=certificates, "--namespaces=streams"]}]}}}}`
		pravega   = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: operator, namespace: operators}, spec: {template: {spec: {containers: [{name: o, command: [zookeeper-operator], env: [{name: WATCH_NAMESPACE, value: streams}]}]}}}}`
		state     = `
apiVersion: v1
kind: Namespace
metadata: {name: streams, labels: {istio-injection: enabled}}
---
apiVersion: kafka.banzaicloud.io/v1beta1
kind: KafkaCluster
metadata: {name: events, namespace: streams}
spec: {cruiseControlConfig: {cruiseControlEndpoint: "elsewhere:8090"}, brokers: [{id: 0, brokerConfig: {brokerAnnotations: {}, brokerLabels: {tier: data}}}], listenersConfig: {internalListeners: [{containerPort: 29093}, {containerPort: 29092, usedForInnerBrokerCommunication: true}]}}
---
apiVersion: zookeeper.pravega.io/v1beta1
kind: ZookeeperCluster
metadata: {name: zk, namespace: streams}
spec: {ports: [{name: quorum, containerPort: 2888}, {name: client, containerPort: 2182}], pod: {annotations: {}}}
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata: {name: default, namespace: streams}
spec: {mtls: {mode: STRICT}}
`
		open = `---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata: {name: open, namespace: streams}
spec: {selector: {matchLabels: {LABEL}}, portLevelMtls: {PORT: {mode: PERMISSIVE}}}
`
	)
	opened := func(label, port string) string {
		return state + strings.NewReplacer("LABEL", label, "PORT", port).Replace(open)
	}
	for _, test := range []struct{ name, operator, state, want string }{
		{"Koperator brokers", koperator, state, "streams/events"},
		{"another port is permissive", koperator, opened("kafka_cr: events", "29093"), "streams/events"},
		{"only the admin port is permissive", koperator, opened("kafka_cr: events", "29092"), "streams/events"},
		{"both of the operator's ports are permissive", koperator, opened("kafka_cr: events", "9020: {mode: PERMISSIVE}, 29092"), ""},
		{"permissive by a custom broker label", koperator, opened("tier: data", "9020: {mode: PERMISSIVE}, 29092"), ""},
		{"ports excluded from the sidecar", koperator, strings.Replace(state, "brokerAnnotations: {}", "brokerAnnotations: {traffic.sidecar.istio.io/excludeInboundPorts: '9020,29092'}", 1), ""},
		{"only Cruise Control is strict", koperator, strings.Replace(opened("app: kafka", "9020: {mode: PERMISSIVE}, 29092"), "cruiseControlEndpoint", "image", 1), "streams/events"},
		{"a cluster without listeners has metrics", koperator, strings.Replace(state, "listenersConfig", "listeners", 1), "streams/events"},
		{"an external listener for brokers", koperator, strings.Replace(opened("kafka_cr: events", "29093"), "internalListeners", "externalListeners", 1), "streams/events"},
		{"a patch may add the brokers", koperator, strings.Replace(state, "brokers:", "groups:", 1), "streams/events"},
		{"Pravega servers", pravega, state, "streams/zk"},
		{"Pravega port is permissive", pravega, opened("kind: ZookeeperMember", "2182"), ""},
		{"default port", pravega, strings.Replace(opened("kind: ZookeeperMember", "2181"), "ports: ", "containers: ", 1), ""},
	} {
		facts := factstest.Named(policies.ObjectFacts(t.Context(), factstest.Read(t, test.operator).Root, "", factstest.Described(t, test.state))[0])
		if facts["strict_cluster"] != test.want {
			t.Errorf("%s: strict_cluster is %q, want %q", test.name, facts["strict_cluster"], test.want)
		}
	}
}
