package objects_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/workload"
)

// strictKafka is a Kafka Service in a namespace with STRICT mTLS.
const strictKafka = `
apiVersion: v1
kind: Namespace
metadata: {name: events, labels: {istio-injection: enabled}}
---
apiVersion: v1
kind: Namespace
metadata: {name: kafka, labels: {istio-injection: enabled}}
---
apiVersion: v1
kind: Service
metadata: {name: registry, namespace: events}
spec: {selector: {app: registry}, ports: [{name: http, port: 8081}]}
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata: {name: default, namespace: events}
spec: {mtls: {mode: STRICT}}
`

func TestDialTargets(t *testing.T) {
	for line, want := range map[string]string{
		"until nc -z kafka 9092; do sleep 1; done":                         "nc opens kafka:9092",
		"while ! nc -zvw 5 kafka-0.kafka 9092 >/dev/null 2>&1; do :; done": "nc opens kafka-0.kafka:9092",
		"nc -w5 -z kafka 9092 && run":                                      "nc opens kafka:9092",
		"echo ruok | nc -w 2 zookeeper 2181 | grep imok":                   "nc asks zookeeper:2181",
		"nc -l -p 9092":        "",
		"nc -z localhost 9092": "",
		"nc -z $BROKER 9092":   "",
		"wait-for-port --host=kafka --state=inuse --timeout=120 9092":     "wait-for-port opens kafka:9092",
		"wait-for-port --host=kafka --state=free 9092":                    "",
		"/scripts/wait-for-it.sh kafka:9092 -t 60 -- run":                 "wait-for-it.sh opens kafka:9092",
		"dockerize -wait tcp://kafka:9092 -timeout 60s run":               "dockerize opens kafka:9092",
		"dockerize -wait http://kafka:8083 run":                           "",
		"curl -fsS http://kafka-connect:8083/connectors":                  "curl asks kafka-connect:8083",
		"wget -q https://kafka.example.com/jdbc.jar -O /plugins/jdbc.jar": "wget asks kafka.example.com:443",
		"curl -fsS http://kafka-ui.tools.svc.cluster.local:8080/health":   "curl asks kafka-ui.tools.svc.cluster.local:8080",
		"curl -fsS http://orders.kafka.svc.cluster.local:8080/ping":       "",
		"curl -fsS http://orders.kafka:8080/ping":                         "",
		"curl -V": "",
		"kafka-topics.sh --bootstrap-server kafka:9092,kafka:9094 --list":     "kafka-topics.sh asks kafka:9092",
		"kafka-topics --zookeeper zookeeper:2181 --list; curl http://files/x": "",
	} {
		manifest := "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: shop}\nspec: {template: {spec: {containers: [{name: shop, command: [sh, -c, '" + line + "']}]}}}"
		var got strings.Builder
		for _, sheet := range policies.ObjectFacts(t.Context(), factstest.Read(t, manifest).Root, "kafka", factstest.Modern) {
			if values := factstest.Named(sheet); sheet.Subject == facts.Dial {
				verb := map[any]string{true: " opens ", false: " asks "}[values["only_connects"]]
				got.WriteString(values["program"].(string) + verb + values["target"].(string))
			}
		}
		if got.String() != want {
			t.Errorf("%s: %q, want %q", line, got.String(), want)
		}
	}
}

func TestDialSidecarFacts(t *testing.T) {
	const (
		download = "{name: plugins, command: [curl, 'http://registry.events:8081/subjects']}"
		check    = "{name: wait, command: [nc, -z, registry.events, '8081']}"
		proxy    = "{name: istio-proxy, image: istio/proxyv2:1.29.0}"
	)
	native := strings.Replace(proxy, "}", ", restartPolicy: Always}", 1)
	for _, test := range []struct{ name, annotation, inits, containers, proxy, refused string }{
		{"an application", "", "", download, "there", ""},
		{"application with the port excluded", `traffic.sidecar.istio.io/excludeOutboundPorts: "8081"`, "", download, "absent", ""},
		{"application with IP ranges excluded", `traffic.sidecar.istio.io/excludeOutboundIPRanges: 10.0.0.0/8`, "", download, "absent", ""},
		{"application with all IPs excluded", `traffic.sidecar.istio.io/includeOutboundIPRanges: ""`, "", download, "absent", ""},
		{"application with a non-Service IP excluded", `traffic.sidecar.istio.io/excludeOutboundIPRanges: 169.254.169.254/32`, "", download, "there", ""},
		{"init container with an unknown sidecar type", "", download, "", "unknown", "unless-native"},
		{"port check in an init container", "", check, "", "unknown", ""},
		{"native sidecar requested", `sidecar.istio.io/nativeSidecar: "true"`, download, "", "there", ""},
		{"after a native sidecar", "", native + ", " + download, "", "there", ""},
		{"before a native sidecar", "", download + ", " + native, "", "absent", ""},
		{"classic sidecar requested", `sidecar.istio.io/nativeSidecar: "false"`, download, "", "absent", "plaintext"},
		{"classic sidecar injected", "", download + ", {name: istio-init}", proxy, "absent", "plaintext"},
		{"port check before a classic sidecar", "", check + ", {name: istio-init}", proxy, "absent", ""},
		{"with the CNI plugin", "", "{name: istio-validation}, " + check, proxy, "absent", "no-network"},
		{"with the CNI plugin as the proxy user", "", "{name: istio-validation}, " + strings.Replace(download, "{", "{securityContext: {runAsUser: 1337}, ", 1), proxy, "absent", "plaintext"},
	} {
		t.Run(test.name, func(t *testing.T) {
			spec := "initContainers: [" + test.inits + "], containers: [" + factstest.Kafka
			if test.containers != "" {
				spec += ", " + test.containers
			}
			w, _ := factstest.Recognised(t, factstest.PodOf(test.annotation, spec+"]"))
			found := 0
			for _, sheet := range policies.Facts(t.Context(), w, factstest.Described(t, strictKafka)) {
				if sheet.Subject != facts.Dial {
					continue
				}
				found++
				if values := factstest.Named(sheet); values["proxy"] != test.proxy || values["refused"] != test.refused {
					t.Errorf("proxy is %v, refused is %q", values["proxy"], values["refused"])
				}
			}
			if found != 1 {
				t.Errorf("got %d network commands, want 1", found)
			}
		})
	}
}

func TestDialIsNotRefusedWithoutKnownStrictMTLS(t *testing.T) {
	manifest := factstest.PodOf(`sidecar.istio.io/nativeSidecar: "false"`, "initContainers: [{name: x, command: [curl, 'http://registry.events:8081/']}], containers: ["+factstest.Kafka+"]")
	for name, change := range map[string][2]string{
		"permissive":             {"mode: STRICT", "mode: PERMISSIVE"},
		"no sidecars":            {"{name: events, labels: {istio-injection: enabled}}", "{name: events}"},
		"another Service":        {"name: registry, namespace", "name: registrar, namespace"},
		"policy with a selector": {"spec: {mtls", "spec: {selector: {matchLabels: {tier: front}}, mtls"},
	} {
		state := strings.Replace(strictKafka, change[0], change[1], 1)
		if state == strictKafka {
			t.Fatalf("%s: nothing was changed", name)
		}
		w, _ := factstest.Recognised(t, manifest)
		for _, sheet := range policies.Facts(t.Context(), w, factstest.Described(t, state)) {
			if refused := factstest.Named(sheet)["refused"]; sheet.Subject == facts.Dial && refused != "" {
				t.Errorf("%s: refused is %v", name, refused)
			}
		}
	}
}

func TestJobFacts(t *testing.T) {
	const (
		job    = "apiVersion: batch/v1\nkind: Job\nmetadata: {name: j}\nspec: {template: {spec: {containers: [%]}}}"
		topics = "{name: topics, command: [/opt/kafka/bin/kafka-topics.sh, --list]}"
		owned  = "apiVersion: v1\nkind: Pod\nmetadata: {name: p, ownerReferences: [{kind: OWNER, name: x, controller: true}]}\nspec: {containers: [" + topics + "]}"
	)
	quits := "{name: topics, command: [sh, -c, 'kafka-topics.sh --list; curl -X POST localhost:15020/quitquitquit']}"
	for _, test := range []struct {
		name, manifest string
		quits          any // nil if the pod is not a Job
	}{
		{"a server", strings.Replace(job, "%", factstest.Kafka, 1), false},
		{"a tool", strings.Replace(job, "%", topics, 1), false},
		{"something else", strings.Replace(job, "%", "{name: x, command: [backup]}", 1), nil},
		{"stops its sidecar", strings.Replace(job, "%", quits, 1), true},
		{"the pod of a Job", strings.Replace(owned, "OWNER", "Job", 1), false},
		{"pod of another controller", strings.Replace(owned, "OWNER", "ReplicaSet", 1), nil},
	} {
		var quits any
		root := factstest.Read(t, test.manifest).Root
		sheets := policies.ObjectFacts(t.Context(), root, "kafka", factstest.Modern)
		if w := workload.Recognise(t.Context(), root, "kafka", factstest.Modern); w != nil {
			sheets = policies.Facts(t.Context(), w, factstest.Modern)
		}
		for _, sheet := range sheets {
			if sheet.Subject == facts.Job {
				quits = factstest.Named(sheet)["quits_proxy"]
			}
		}
		if quits != test.quits {
			t.Errorf("%s: quits_proxy is %v, want %v", test.name, quits, test.quits)
		}
	}
}
