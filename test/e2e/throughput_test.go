package e2e

// Proves: test/e2e/manifests/throughput.yaml

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/test/throughput"
)

var (
	rounds         = flag.Int("rounds", 0, "measure throughput, in so many rounds")
	records        = flag.Int("records", 2_000_000, "records of 1 KiB to send and to read in each measurement")
	throughputRows = flag.String("rows", allRows, "the transports whose throughput is measured")
	warmUpRounds   = flag.Int("warm-up", -1, "rounds to discard first; by default, until no throughput rises")
	throughputFile = flag.String("throughput", "", "`file` to write the measured throughput into")
)

// A transport is one way to connect a client to a broker.
type transport struct {
	row, name string
	// setup selects the broker, and port and properties select the listener.
	setup      perfSetup
	port       int
	properties string
}

// The audited one comes last, because it changes the webhook's settings for all later pods.
var transports = []transport{
	{row: "plaintext", name: throughput.Plaintext, setup: perfOutside, port: 9092},
	{row: "tls", name: throughput.KafkaTLS, setup: perfOutside, port: 9094, properties: "/tls/client.properties"},
	{row: "mesh", name: throughput.Mesh, setup: perfMeshed, port: 9092},
	{row: "identity", name: throughput.Identity, setup: perfIdentity, port: 9092},
	{row: "audit", name: throughput.Audited, setup: perfAudited, port: 9092},
}

const allRows = "plaintext,tls,mesh,identity,audit"

// coldest is the maximum number of warm-up rounds.
const coldest = 6

func TestThroughputOfPlaintextKafkaTLSAndTheMesh(t *testing.T) {
	if *rounds <= 0 {
		t.Skip("measures nothing without -rounds")
	}
	asked := strings.Split(*throughputRows, ",")
	chosen := slices.DeleteFunc(slices.Clone(transports), func(r transport) bool { return !slices.Contains(asked, r.row) })
	if len(chosen) != len(asked) {
		t.Fatalf("-rows %q has an unknown or repeated row; choose from %s", *throughputRows, allRows)
	}
	brokers := map[perfSetup]*perfBroker{}
	for _, each := range chosen {
		if brokers[each.setup] == nil {
			brokers[each.setup] = startPerfBroker(t, each.setup)
		}
	}
	var measured []throughput.Round
	cold := max(0, *warmUpRounds)
	for len(measured)-cold < *rounds {
		measured = append(measured, measureRound(t, chosen, brokers, len(measured)))
		if *warmUpRounds >= 0 {
			continue
		}
		if cold = throughput.Cold(measured); cold == coldest {
			t.Fatalf("after %d rounds brokers still become faster: something else may keep the machine busy", cold)
		}
	}
	page := throughput.Page(measured, cold, cores(t, brokers[chosen[0].setup].namespace, "kafka"), kafkaNewest, *records)
	t.Log("\n" + page)
	for _, broker := range brokers {
		broker.verifyRecording(t)
	}
	if *throughputFile != "" {
		if err := os.WriteFile(*throughputFile, []byte(page), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// measureRound measures the transports back to back, so that background load affects them equally.
// Each round starts with another one.
func measureRound(t *testing.T, chosen []transport, brokers map[perfSetup]*perfBroker, number int) throughput.Round {
	t.Helper()
	round, first := throughput.Round{}, number%len(chosen)
	for _, batch := range []int{throughput.Small, throughput.Large} {
		for _, transport := range slices.Concat(chosen[first:], chosen[:first]) {
			broker := brokers[transport.setup]
			topic := fmt.Sprintf("round-%d-%d-%s", number, batch, transport.row)
			broker.createTopic(t, topic)
			written := measure(t, broker.namespace, transport.produce(broker.namespace, topic, batch), producerRate)
			fetched := measure(t, broker.namespace, transport.consume(broker.namespace, topic), consumerRate)
			broker.deleteTopic(t, topic)
			t.Logf("%s: produce %+v, consume %+v", topic, written, fetched)
			round[throughput.Series{Transport: transport.name, Batch: batch}] = written
			round[throughput.Series{Transport: transport.name, Batch: batch, Consuming: true}] = fetched
		}
	}
	return round
}

func (r transport) bootstrap(namespace string) string {
	return fmt.Sprintf("kafka.kafka.%s.svc.cluster.local:%d", namespace, r.port)
}

func (r transport) produce(namespace, topic string, batch int) string {
	command := fmt.Sprintf("/opt/kafka/bin/kafka-producer-perf-test.sh --topic %s --num-records %d --record-size 1024 --throughput -1 --producer-props acks=1 batch.size=%d linger.ms=5 bootstrap.servers=%s",
		topic, *records, batch<<10, r.bootstrap(namespace))
	if r.properties != "" {
		command += " --producer.config " + r.properties
	}
	return command
}

func (r transport) consume(namespace, topic string) string {
	command := fmt.Sprintf("/opt/kafka/bin/kafka-consumer-perf-test.sh --topic %s --messages %d --timeout 60000 --bootstrap-server %s", topic, *records, r.bootstrap(namespace))
	if r.properties != "" {
		command += " --consumer.config " + r.properties
	}
	return command
}

var (
	// The last line of kafka-producer-perf-test: "1000000 records sent, 117247.0 records/sec (114.50 MB/sec), …".
	producerLine = regexp.MustCompile(`records sent, [\d.]+ records/sec \(([\d.]+) MB/sec\)`)
	// The line of kafka-consumer-perf-test below its header: start, end, MB, MB/s, ….
	consumerLine = regexp.MustCompile(`(?m)^\d{4}-\d\d-\d\d [^,]*, [^,]*, [\d.]+, ([\d.]+), `)
)

func producerRate(output string) string { return lastGroup(producerLine, output) }
func consumerRate(output string) string { return lastGroup(consumerLine, output) }

func lastGroup(line *regexp.Regexp, output string) string {
	all := line.FindAllStringSubmatch(output, -1)
	if len(all) == 0 {
		return ""
	}
	return all[len(all)-1][1]
}

// measure runs a tool in the client's pod.
func measure(t *testing.T, namespace, command string, rate func(string) string) throughput.Figure {
	t.Helper()
	before := used(t, namespace)
	// The shell prints the CPU time of its children last.
	output, err := run(t.Context(), namespace, "client", "client", "bash", "-c", command+" 2>&1; times")
	if err != nil {
		t.Fatal(err)
	}
	spent := used(t, namespace) - before + children(t, output)
	value, err := strconv.ParseFloat(rate(output), 64)
	if err != nil || value == 0 {
		t.Fatalf("the tool has not said how fast it was: %s", output)
	}
	return throughput.Figure{Rate: value, CPU: spent / (float64(*records) * 1024 / 1e9)}
}

// used returns the CPU time of all processes in both pods, in seconds.
func used(t *testing.T, namespace string) float64 {
	t.Helper()
	const ticks = 100 // USER_HZ, the same on every Linux that runs Kubernetes
	var sum float64
	for pod, container := range map[string]string{"kafka": "kafka", "client": "client"} {
		// Processes may exit while they are listed.
		table, err := run(t.Context(), namespace, pod, container, "sh", "-c", "cat /proc/[0-9]*/stat 2>/dev/null; true")
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(table) {
			fields := strings.Fields(line[strings.LastIndexByte(line, ')')+1:])
			if len(fields) < 13 || strings.Contains(line, "(sh)") || strings.Contains(line, "(cat)") {
				continue
			}
			for _, field := range fields[11:13] { // utime and stime
				value, err := strconv.ParseFloat(field, 64)
				if err != nil {
					t.Fatalf("%q: %v", line, err)
				}
				sum += value / ticks
			}
		}
	}
	return sum
}

// children reads the last line of the shell's times: "1m2.345s 0m6.789s".
func children(t *testing.T, output string) float64 {
	t.Helper()
	fields := strings.Fields(tail(output, 1))
	var sum float64
	for _, field := range fields {
		minutes, seconds, ok := strings.Cut(strings.TrimSuffix(field, "s"), "m")
		m, errM := strconv.ParseFloat(minutes, 64)
		s, errS := strconv.ParseFloat(seconds, 64)
		if !ok || cmp.Or(errM, errS) != nil {
			t.Fatalf("the shell says %q", output)
		}
		sum += 60*m + s
	}
	return sum
}

// cores returns the number of cores of a pod's node.
func cores(t *testing.T, namespace, pod string) string {
	t.Helper()
	p, err := getPod(t.Context(), namespace, pod)
	if err != nil {
		t.Fatal(err)
	}
	var node corev1.Node
	if err := testCluster.Get(t.Context(), client.ObjectKey{Name: p.Spec.NodeName}, &node); err != nil {
		t.Fatal(err)
	}
	return node.Status.Capacity.Cpu().String()
}

// tlsSecret returns a Secret with a CA and one certificate for the broker and its clients.
func tlsSecret(t *testing.T, namespace, host string) *corev1.Secret {
	t.Helper()
	authority, pair := selfSigned(t, host)
	return &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "tls"},
		StringData: map[string]string{
			"ca.pem": authority, "pair.pem": pair,
			"client.properties": "security.protocol=SSL\nssl.keystore.type=PEM\nssl.keystore.location=/tls/pair.pem\n" +
				"ssl.truststore.type=PEM\nssl.truststore.location=/tls/ca.pem\n",
		},
	}
}
