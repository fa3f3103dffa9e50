package drift

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

func recognized(t *testing.T, manifest string) *workload.Workload {
	t.Helper()
	w := workload.Recognise(t.Context(), documenttest.Parse(t, manifest), "bus", surroundings.None{})
	if w == nil {
		t.Fatalf("not recognized: %s", manifest)
	}
	return w
}

func koperatorPod(labels, annotations, probe, initContainers string) string {
	return fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: k-1-abcde, generateName: k-1-, namespace: bus, labels: {%s}, annotations: {%s},
		ownerReferences: [{apiVersion: kafka.banzaicloud.io/v1beta1, kind: KafkaCluster, name: k, controller: true}]},
		spec: {initContainers: [%s], containers: [{name: kafka, image: k, command: [kafka-server-start.sh, /config/broker-config], readinessProbe: {%s}}]}}`,
		labels, annotations, initContainers, probe)
}

const strimziPod = `{apiVersion: v1, kind: Pod, metadata: {name: s-pool-0, namespace: bus, labels: {strimzi.io/cluster: s, strimzi.io/kind: Kafka}, annotations: {prometheus.io/port: "9404"}},
	spec: {containers: [{name: kafka, image: "quay.io/strimzi/kafka:1.2.0-kafka-4.3.1", args: [/opt/kafka/kafka_run.sh], readinessProbe: {tcpSocket: {port: 9091}}}]}}`

func TestOfPodFindsConflictsBeforeAndAfterInjection(t *testing.T) {
	const (
		owned    = "kafka_cr: k"
		tcp      = "tcpSocket: {port: 29093}"
		scraped  = `prometheus.io/port: "9020"`
		injected = `sidecar.istio.io/status: "{}", prometheus.io/port: "15020"`
		proxy    = "{name: istio-proxy, image: proxyv2, restartPolicy: Always}"
		merging  = `{name: istio-proxy, image: proxyv2, restartPolicy: Always, env: [{name: ISTIO_PROMETHEUS_ANNOTATIONS, value: '{"scrape":"true","path":"","port":"%s"}'}]}`
	)
	for _, test := range []struct {
		name, pod string
		want      []Patch
	}{
		{"both", koperatorPod(owned, scraped, tcp, ""), []Patch{Probes, Metrics}},
		{"both turned off", koperatorPod(owned, scraped+`, sidecar.istio.io/rewriteAppHTTPProbers: "false", prometheus.istio.io/merge-metrics: "false"`, tcp, ""), nil},
		{"no operator", koperatorPod("", scraped, tcp, ""), nil},
		{"Strimzi compares neither", strimziPod, nil},
		{"rewritten", koperatorPod(owned, injected, "httpGet: {path: /app-health/kafka/readyz, port: 15020}", proxy), []Patch{Probes}},
		{"injected by a mesh that rewrites nothing", koperatorPod(owned, injected, tcp, proxy), nil},
		{"merged", koperatorPod(owned, injected, "", fmt.Sprintf(merging, "9020")), []Patch{Metrics}},
		{"merged without a port", koperatorPod(owned, injected, "", fmt.Sprintf(merging, "")), nil},
	} {
		var got []Patch
		for _, conflict := range OfPod(t.Context(), recognized(t, test.pod), surroundings.None{}) {
			got = append(got, conflict.Patch)
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

func TestChangedNamesTheFieldThatDiffersFromTheRecord(t *testing.T) {
	const record = `banzaicloud.com/last-applied: '{"metadata":{"name":"k"},"spec":{"hostname":"","containers":[{"name":"kafka","image":"%s"}]}}'`
	for _, test := range []struct {
		name, annotation, want string
		fails                  bool
	}{
		{"unchanged", fmt.Sprintf(record, "k"), "", false},
		{"changed", fmt.Sprintf(record, "j"), "spec.containers[0].image", false},
		{"no record", "", "", true},
		{"a broken record", "banzaicloud.com/last-applied: '{'", "", true},
	} {
		got, err := Changed(documenttest.Parse(t, koperatorPod("", test.annotation, "", "")))
		if got != test.want || (err != nil) != test.fails {
			t.Errorf("%s: got %q, %v", test.name, got, err)
		}
	}
	if got, err := Changed(documenttest.Parse(t, strimziPod)); got != "" || err != nil {
		t.Errorf("Strimzi: got %q, %v", got, err)
	}
}

func TestLoopingNeedsManyRecentPodsOfOneNode(t *testing.T) {
	now := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	for _, test := range []struct {
		name, pod  string
		minutesAgo []int
		want       string
	}{
		{"Koperator", "k-1-x#", []int{1, 2, 3, 4, 5}, "Koperator k-1-* 5"},
		{"Strimzi", "s-pool-0", []int{1, 5, 10, 15, 20, 25}, "Strimzi s-pool-0 6"},
		{"another node", "k-10-x#", []int{1, 2, 3, 4, 5}, ""},
		{"a migration", "k-1-x#", []int{1, 2, 3, 4}, ""},
		{"spread out", "k-1-x#", []int{1, 2, 3, 4, 40}, ""},
		{"over", "k-1-x#", []int{11, 12, 13, 14, 15}, ""},
	} {
		var nodes Nodes
		nodes.Add(recognized(t, koperatorPod("kafka_cr: k", "", "", "")))
		nodes.Add(recognized(t, strimziPod))
		for _, ago := range test.minutesAgo {
			name := strings.ReplaceAll(test.pod, "#", strconv.Itoa(ago))
			nodes.Count(documenttest.Parse(t, fmt.Sprintf(`{eventTime: %q, involvedObject: {namespace: bus, name: %s, uid: u%d}}`,
				now.Add(-time.Duration(ago)*time.Minute).Format(time.RFC3339), name, ago)), now)
		}
		var looping []string
		for _, node := range nodes.Looping(now) {
			looping = append(looping, fmt.Sprint(node.Operator, " ", node.Name, " ", node.Pods()))
		}
		if got := strings.Join(looping, ", "); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}
