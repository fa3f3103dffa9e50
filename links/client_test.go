package links_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

func TestClientConfigGivesAddressesAndSecurity(t *testing.T) {
	state := surroundingstest.Files(t, `
{apiVersion: v1, kind: ConfigMap, metadata: {name: app, namespace: web}, data: {other: "db:5432", servers: "log:9094",
  application.yaml: "spring:\n  kafka:\n    bootstrap-servers: ${LOG:log:9093}\n    properties:\n      security.protocol: SSL\n"}}
---
{apiVersion: v1, kind: Secret, metadata: {name: log, namespace: web}, stringData: {servers: "log:9095", password: "abc:1234"}}`)
	for container, want := range map[string]string{
		`env: [{name: KAFKA_HOST, value: log}, {name: KAFKA_PORT, value: "9093"}]`:                                                   "log:9093 kafka //",
		`env: [{name: H, value: log}, {name: KAFKA_BROKERS, value: $(H)}]`:                                                           "log:9092 kafka //",
		`env: [{name: BOOTSTRAP_SERVERS, value: "log:9092"}, {name: KAFKA_SECURITY_PROTOCOL, value: sasl_ssl}]`:                      "log:9092 kafka yes/yes/",
		`env: [{name: A_KAFKA_BROKERS, value: a}, {name: B_KAFKA_BROKERS, value: b}, {name: B_KAFKA_SECURITY_PROTOCOL, value: SSL}]`: "a:9092 kafka //, b:9092 kafka yes/no/",
		`env: [{name: CELERY_BROKER_URL, value: "redis://cache:6379"}, {name: KAFKA_CONNECT_URL, value: "connect:8083"}]`:            "cache:6379  //, connect:8083  //",
		`env: [{name: KAFKA_BROKERS, valueFrom: {configMapKeyRef: {name: app, key: servers}}}]`:                                      "log:9094 kafka //",
		`env: [{name: KAFKA_BROKERS, valueFrom: {secretKeyRef: {name: absent, key: servers}}}]`:                                      "unresolved KAFKA_BROKERS",
		`envFrom: [{prefix: KAFKA_, secretRef: {name: log}}]`:                                                                        "log:9095 kafka //",
		`args: [--bootstrap-server, log, --consumer-property, sasl.mechanism=PLAIN, --zookeeper=zk/kafka]`:                           "log:9092 kafka //PLAIN, zk:2181 zookeeper //",
		`volumeMounts: [{name: app, mountPath: /config/application.yaml, subPath: application.yaml}]`:                                "log:9093 kafka yes/no/",
	} {
		volumes := ""
		if strings.HasPrefix(container, "volumeMounts") {
			volumes = "{name: app, configMap: {name: app}}"
		}
		root, err := document.ReadText("{apiVersion: v1, kind: Pod, metadata: {name: app}, spec: {volumes: [" + volumes + "], containers: [{name: app, " + container + "}]}}")
		if err != nil {
			t.Fatal(err)
		}
		client := links.NewClient(t.Context(), links.NewEnd(t.Context(), surroundings.Object{Root: root}, "web", state), nil, state)
		var got []string
		for _, to := range client.Dials {
			usage := client.UsageOf(to)
			got = append(got, fmt.Sprintf("%s:%d %s %s/%s/%s", to.Host, to.Port, usage.Protocol, usage.Security.TLS, usage.Security.SASL, usage.Security.Mechanism))
		}
		for _, setting := range client.UnresolvedBootstraps() {
			got = append(got, "unresolved "+setting.Setting)
		}
		if all := strings.Join(got, ", "); all != want {
			t.Errorf("%s\n got %s\nwant %s", container, all, want)
		}
	}
}

func TestVariablesInScriptsAreNotHostnames(t *testing.T) {
	for script, want := range map[string]string{
		"echo $HOSTNAME.peers.data:9092":              "[{peers.data 9092}]",
		"echo ${HOSTNAME}.peers.data:9092":            "[{peers.data 9092}]",
		"echo $MY_POD_NAME.peers:9092":                "[{peers 9092}]",
		"for i in 0 1; do echo log-$i.peers:93; done": "[{peers 93}]",
		"echo ${SET}-0.peers:9092 $(cat n)-1.zk:2181": "[{peers 9092} {zk 2181}]",
		"echo $HOST:9092 $1:2181":                     "[]",
		"echo $A log-0.peers:9092 $(nc zk:2181)":      "[{log-0.peers 9092} {zk 2181}]",
	} {
		root, err := document.ReadText(fmt.Sprintf("{apiVersion: v1, kind: Pod, metadata: {name: app}, spec: {containers: [{name: app, command: [sh, -c, %q]}]}}", script))
		if err != nil {
			t.Fatal(err)
		}
		state := surroundings.None{}
		client := links.NewClient(t.Context(), links.NewEnd(t.Context(), surroundings.Object{Root: root}, "web", state), nil, state)
		if got := fmt.Sprint(client.Dials); got != want {
			t.Errorf("%s: got %s, want %s", script, got, want)
		}
	}
}
