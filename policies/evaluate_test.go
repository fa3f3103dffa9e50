package policies

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/surroundings"
)

func TestJudge(t *testing.T) {
	const (
		beforeProxy = `error mesh/app-before-proxy `
		proxyExits  = `warning mesh/proxy-exits-before-broker `
		// The sidecar type is unknown.
		beforeProxyInfo = `info mesh/app-before-proxy `
		proxyExitsInfo  = `info mesh/proxy-exits-before-broker `
		links           = ` mesh/service-links-become-settings spec.enableServiceLinks`
		notListening    = ` quorum/not-listening-where-proxy-delivers `
		wildcard        = `error quorum/wildcard-server-address `
		config          = `metadata.annotations["proxy.istio.io/config"]`
	)
	tests := []struct {
		name     string
		manifest string
		state    factstest.World
		want     []string
	}{
		{"fully configured broker", factstest.PodOf(factstest.Held, "containers: ["+factstest.Kafka+"]"), factstest.Modern, nil},
		{"unconfigured broker", "apiVersion: v1\nkind: Pod\nmetadata: {name: p}\nspec: {containers: [" + factstest.Kafka + "]}", factstest.Unknown,
			[]string{beforeProxyInfo + config, proxyExitsInfo + config, "info" + links}},
		{"unconfigured worker", "apiVersion: v1\nkind: Pod\nmetadata: {name: p}\nspec: {containers: [{name: c, image: 'x:1', command: [connect-distributed.sh, /c]}]}", factstest.Unknown,
			[]string{beforeProxyInfo + config, "info mesh/proxy-exits-before-worker " + config}},
		{"worker and broker in one pod", "apiVersion: v1\nkind: Pod\nmetadata: {name: p}\nspec: {enableServiceLinks: false, containers: [" + factstest.Kafka + ", {name: c, image: 'x:1', command: [connect-mirror-maker.sh, /c]}]}", factstest.Unknown,
			[]string{
				"info acl/mirror-syncs-acls spec.containers[1]", beforeProxyInfo + config, proxyExitsInfo + config,
				"info mesh/proxy-exits-before-worker " + config, "info quorum/mirror-without-offset-sync spec.containers[1]",
			}},
		{"unconfigured Schema Registry", "apiVersion: v1\nkind: Pod\nmetadata: {name: p}\nspec: {containers: [{name: c, image: 'cp-schema-registry:7.9.0'}]}", factstest.Unknown,
			[]string{beforeProxyInfo + config, "info" + links}},
		{"unconfigured broker outside the mesh", "apiVersion: v1\nkind: Pod\nmetadata: {name: p}\nspec: {containers: [" + factstest.Kafka + "]}", factstest.Outside,
			[]string{"info" + links}},
		{"Confluent image without service links", factstest.PodOf(factstest.Held, `containers: [{name: k, image: "confluentinc/cp-kafka:7.9.0"}]`), factstest.Modern, nil},
		{"Confluent image with service links", strings.Replace(factstest.PodOf(factstest.Held, `containers: [{name: k, image: "confluentinc/cp-kafka:7.9.0"}]`), "false", "true", 1), factstest.Modern,
			[]string{"info" + links}},
		{"hold disabled", factstest.PodOf(`proxy.istio.io/config: 'holdApplicationUntilProxyStarts: false'`, "containers: ["+factstest.Kafka+"]"), factstest.Modern,
			[]string{beforeProxyInfo + config, proxyExitsInfo + config}},
		{"a malformed annotation", factstest.PodOf(`proxy.istio.io/config: '{"holdApplicationUntilProxyStarts": "true"}'`, "containers: ["+factstest.Kafka+"]"), factstest.Modern,
			[]string{beforeProxy + config}},
		{"a native sidecar by annotation", factstest.PodOf(`sidecar.istio.io/nativeSidecar: "true"`, "containers: ["+factstest.Kafka+"]"), factstest.Modern, nil},
		{"injected native sidecar", factstest.PodOf("", "initContainers: [{name: istio-proxy, restartPolicy: Always}], containers: ["+factstest.Kafka+"]"), factstest.Modern, nil},
		{"a classic sidecar in the wrong order", factstest.PodOf(factstest.Held, "containers: ["+factstest.Kafka+", {name: istio-proxy}]"), factstest.Modern,
			[]string{beforeProxy + "spec.containers[1]"}},
		{"classic sidecar that exits early", factstest.PodOf(factstest.Held,
			"containers: [{name: istio-proxy, env: [{name: EXIT_ON_ZERO_ACTIVE_CONNECTIONS, value: 'false'}], lifecycle: {postStart: {exec: {command: [pilot-agent, wait]}}}}, "+factstest.Kafka+"]"), factstest.Modern,
			[]string{proxyExits + "spec.containers[0].env[0]"}},
		{"image that waits for the sidecar", factstest.PodOf(`proxy.istio.io/config: 'terminationDrainDuration: 30s'`,
			`containers: [{name: kafka, image: "kafka:x", command: [bash, -c, "wait; kafka-server-start.sh /config/broker-config"],
			env: [{name: ENVOY_SIDECAR_STATUS, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['sidecar.istio.io/status']"}}}]}]`), factstest.Modern, nil},
		{"several brokers in one pod share the pod's findings", factstest.PodOf("", "containers: ["+factstest.Kafka+", {name: second, image: 'apache/kafka:4.1.0'}]"), factstest.Modern,
			[]string{beforeProxyInfo + config, proxyExitsInfo + config}},

		{"a KRaft controller on one address", factstest.PodOf(factstest.Held,
			`containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_PROCESS_ROLES, value: controller}, {name: KAFKA_LISTENERS, value: "CONTROLLER://k-0.k:9093"}, {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}]}]`), factstest.Old,
			[]string{"error" + notListening + "spec.containers[0].env[1].value"}},
		{"a KRaft controller on all addresses", factstest.PodOf(factstest.Held,
			`containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_PROCESS_ROLES, value: controller}, {name: KAFKA_LISTENERS, value: "CONTROLLER://:9093"}]}]`), factstest.Old, nil},
		{"a combined node on one address", factstest.PodOf(factstest.Held,
			`containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_PROCESS_ROLES, value: "broker,controller"}, {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092,CONTROLLER://k-0.k:9093"}]}]`), factstest.Unknown,
			[]string{"warning" + notListening + "spec.containers[0].env[1].value"}},
		{"dedicated broker has no quorum", factstest.PodOf(factstest.Held,
			`containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_PROCESS_ROLES, value: broker}, {name: KAFKA_LISTENERS, value: "PLAINTEXT://k-0.k:9092"}]}]`), factstest.Old,
			[]string{"error mesh/listener-out-of-reach spec.containers[0].env[1].value"}},
		{"unknown listeners", factstest.PodOf(factstest.Held,
			`containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_PROCESS_ROLES, value: controller}, {name: KAFKA_LISTENERS, valueFrom: {secretKeyRef: {name: s, key: k}}}]}]`), factstest.Old, nil},
		{"no controller listener", factstest.PodOf(factstest.Held,
			`containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_PROCESS_ROLES, value: controller}, {name: KAFKA_LISTENERS, value: "OTHER://k-0.k:9093"}]}]`), factstest.Old, nil},

		{"default ZooKeeper ensemble", factstest.PodOf(factstest.Held, factstest.ZooKeeper("zookeeper:3.8.4", factstest.ThreeServers)), factstest.Old,
			[]string{"error" + notListening + "spec.containers[0]"}},
		{"mesh forwards to the pod IP", factstest.PodOf(factstest.Held, factstest.ZooKeeper("zookeeper:3.8.4", factstest.ThreeServers)), factstest.Modern, nil},
		{"unknown forwarding mode", factstest.PodOf(factstest.Held, factstest.ZooKeeper("zookeeper:3.8.4", factstest.ThreeServers)), factstest.Unknown,
			[]string{"warning" + notListening + "spec.containers[0]"}},
		{"listening on all addresses", factstest.PodOf(factstest.Held, factstest.ZooKeeper("zookeeper:3.8.4", factstest.ThreeServers+`, {name: ZOO_CFG_EXTRA, value: "quorumListenOnAllIPs=true"}`)), factstest.Old, nil},
		{"listening on all addresses disabled", factstest.PodOf(factstest.Held, factstest.ZooKeeper("bitnami/zookeeper:3.8.4", `{name: ZOO_SERVERS, value: "a:2888:3888::1,b:2888:3888::2,c:2888:3888::3"}, {name: ZOO_LISTEN_ALLIPS_ENABLED, value: "no"}`)), factstest.Old,
			[]string{"error" + notListening + "spec.containers[0].env[1].value"}},
		{"listen setting from a Secret", factstest.PodOf(factstest.Held, factstest.ZooKeeper("bitnami/zookeeper:3.8.4", `{name: ZOO_SERVERS, value: "a:2888:3888::1,b:2888:3888::2,c:2888:3888::3"}, {name: ZOO_LISTEN_ALLIPS_ENABLED, valueFrom: {secretKeyRef: {name: s, key: k}}}`)), factstest.Old, nil},
		{"servers from a Secret", factstest.PodOf(factstest.Held, factstest.ZooKeeper("zookeeper:3.8.4", `{name: ZOO_SERVERS, valueFrom: {secretKeyRef: {name: s, key: k}}}`)), factstest.Old,
			[]string{"error" + notListening + "spec.containers[0]"}},
		{"standalone ZooKeeper", factstest.PodOf(factstest.Held, factstest.ZooKeeper("zookeeper:3.8.4", "")), factstest.Old, nil},
		{"single ZooKeeper with its own entry", factstest.PodOf(factstest.Held, factstest.ZooKeeper("zookeeper:3.8.4", `{name: ZOO_SERVERS, value: "server.1=0.0.0.0:2888:3888;2181"}`)), factstest.Old, nil},
		{"unknown config file", factstest.PodOf(factstest.Held,
			`containers: [{name: zk, image: "my/zk:1", command: [zkServer.sh, start-foreground]}]`), factstest.Old, nil},

		{"wildcard in an affected version", factstest.PodOf(factstest.Held, factstest.ZooKeeper("zookeeper:3.5.5", `{name: ZOO_SERVERS, value: "server.1=0.0.0.0:2888:3888 server.2=zk-1:2888:3888 server.3=zk-2:2888:3888"}`)), factstest.Old,
			[]string{wildcard + "spec.containers[0].env[0].value"}},
		{"a wildcard in a later version", factstest.PodOf(factstest.Held, factstest.ZooKeeper("zookeeper:3.5.8", `{name: ZOO_SERVERS, value: "server.1=0.0.0.0:2888:3888 server.2=zk-1:2888:3888 server.3=zk-2:2888:3888"}`)), factstest.Old, nil},
		{"wildcard in a quorum of two", factstest.PodOf(factstest.Held, factstest.ZooKeeper("confluentinc/cp-zookeeper:7.9.0", `{name: ZOOKEEPER_SERVERS, value: "0.0.0.0:2888:3888;zk-1:2888:3888"}`)), factstest.Old,
			[]string{"warning quorum/even-number-of-voters spec.containers[0].env[0].value", wildcard + "spec.containers[0].env[0].value"}},
		{"wildcard in a quorum of one", factstest.PodOf(factstest.Held, factstest.ZooKeeper("zookeeper:3.8.4", `{name: ZOO_STANDALONE_ENABLED, value: "false"}, {name: ZOO_SERVERS, value: "server.1=[::]:2888:3888;2181"}`)), factstest.Old,
			[]string{wildcard + "spec.containers[0].env[1].value"}},
		{"observers have no vote", factstest.PodOf(factstest.Held, factstest.ZooKeeper("zookeeper:3.8.4", `{name: ZOO_SERVERS, value: "server.1=0.0.0.0:2888:3888 server.2=zk-1:2888:3888 server.3=zk-2:2888:3888:observer"}`)), factstest.Old,
			[]string{"warning quorum/even-number-of-voters spec.containers[0].env[0].value", wildcard + "spec.containers[0].env[0].value"}},

		{"an anonymous super user", factstest.PodOf(factstest.Held,
			`containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_SUPER_USERS, value: "User:admin; User:ANONYMOUS"}, {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}]}]`), factstest.Modern,
			[]string{"error identity/anonymous-super-user spec.containers[0].env[0].value"}},
		{"with an authorizer from a Secret", factstest.PodOf(factstest.Held,
			`containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_SUPER_USERS, value: "User:ANONYMOUS"}, {name: KAFKA_AUTHORIZER_CLASS_NAME, valueFrom: {secretKeyRef: {name: s, key: k}}}]}]`), factstest.Modern,
			[]string{"error identity/anonymous-super-user spec.containers[0].env[0].value"}},
		{"without an authorizer", factstest.PodOf(factstest.Held,
			`containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_SUPER_USERS, value: "User:ANONYMOUS"}]}]`), factstest.Modern,
			[]string{"warning identity/no-authorizer spec.containers[0].env[0].value"}},
		{"another super user", factstest.PodOf(factstest.Held,
			`containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_SUPER_USERS, value: "User:anonymous;User:ANONYMOUS2"}, {name: KAFKA_AUTHORIZER_CLASS_NAME, value: a.B}]}]`), factstest.Modern, nil},
	}
	engine := New()
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			w, _ := factstest.Recognised(t, test.manifest)
			findings, err := engine.Judge(t.Context(), w, test.state)
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, finding := range findings {
				if finding.Rule == "quorum/invalid-config" {
					continue // the pods only set the properties that a case is about
				}
				got = append(got, fmt.Sprintf("%s %s %s", finding.Severity, finding.Rule, finding.Path))
				if finding.Message == "" || finding.Place.Node == nil {
					t.Errorf("%s has no message or location: %+v", finding.Rule, finding)
				}
			}
			if !slices.Equal(got, test.want) {
				t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(test.want, "\n"))
			}
		})
	}
}

func TestJudgeObjectDispatchesByKind(t *testing.T) {
	doc := factstest.Read(t, factstest.BrokerFilter)
	findings, ok, err := New().JudgeObject(t.Context(), doc.Root, "kafka", surroundings.None{})
	if err != nil || !ok || len(findings) != 1 {
		t.Fatalf("got %+v, %t, %v", findings, ok, err)
	}
	found := findings[0]
	got := fmt.Sprintf("%s %s %s: %s", found.Place.Position(doc), found.Object, found.Path, found.Rule)
	if want := "pod.yaml:8:53 EnvoyFilter kafka/metrics spec.configPatches[0].patch.value.name: mesh/filter-not-in-proxy"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	for _, other := range []string{strings.ReplaceAll(factstest.BrokerFilter, "EnvoyFilter", "Filter"), "apiVersion: v1\nkind: Secret", "apiVersion: networking.istio.io/v1\nkind: EnvoyFilter"} {
		if _, ok, err := New().JudgeObject(t.Context(), factstest.Read(t, other).Root, "kafka", surroundings.None{}); ok || err != nil {
			t.Errorf("%s: %t, %v", other, ok, err)
		}
	}
}

func TestFindingsPointIntoTheFile(t *testing.T) {
	const manifest = `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kafka
spec:
  template:
    metadata:
      labels: {app: kafka}
    spec:
      containers:
        - name: kafka
          image: apache/kafka:4.1.0
          env:
            - name: KAFKA_SUPER_USERS
              value: User:ANONYMOUS
            - name: KAFKA_AUTHORIZER_CLASS_NAME
              value: org.apache.kafka.metadata.authorizer.StandardAuthorizer
          readinessProbe: {tcpSocket: {port: 9092}}
`
	w, doc := factstest.Recognised(t, manifest)
	findings, err := New().Judge(t.Context(), w, factstest.Unknown)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{
		`pod.yaml:15:22 spec.template.spec.containers[0].env[0].value: User:ANONYMOUS is a super user: every unauthenticated client has full access`,
		`pod.yaml:7:5 spec.template.metadata.annotations["proxy.istio.io/config"]: kafka may start before istio-proxy unless the mesh uses native sidecars`,
		`pod.yaml:7:5 spec.template.metadata.annotations["proxy.istio.io/config"]: unless it is a native sidecar, istio-proxy exits 5 s after SIGTERM, but kafka may need longer to shut down cleanly`,
		`pod.yaml:11:11 spec.template.spec.containers[0]: kafka cannot start as written: node.id is not set, which KRaft mode requires; give each node its own number, unless an overlay or another webhook does`,
	}
	var got []string
	for _, finding := range findings {
		got = append(got, fmt.Sprintf("%s %s: %s", finding.Place.Position(doc), finding.Path, finding.Message))
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestFindingPointsIntoRelatedObject(t *testing.T) {
	w, doc := factstest.Recognised(t, factstest.QuorumOf(factstest.Combined))
	state := factstest.Described(t, factstest.ServiceOf("kafka", "selector: {app: kafka}, ports: [{name: http, port: 9092}]"))
	findings, err := New().Judge(t.Context(), w, state)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, found := range findings {
		if strings.HasPrefix(found.Rule, "mesh/service-port") {
			if found.In.Document == doc || found.In.Document == nil {
				t.Error("the document is not the Service's")
			}
			got = append(got, fmt.Sprintf("%s %s %s", found.Place.Position(found.In.Document), found.Object, found.Path))
		}
	}
	if want := "around.yaml:5:47 Service kafka/kafka spec.ports[0].name"; strings.Join(got, "\n") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}
