package e2e

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
)

const (
	costRounds = 5
	// unfiltered is the other listener with mesh identity in kafka-hbone.yaml.
	unfiltered = 9094
)

// A costLoad sends one record per request, and one request at a time.
type costLoad struct {
	unit          string
	records, size int
	// units is how many of unit that makes.
	units float64
}

var costLoads = []costLoad{{"request with 100 bytes", 10_000, 100, 10_000}, {"MiB in requests of 512 KiB", 400, 512 << 10, 200}}

// sumInProxy returns the sum of the numbers that a command prints in the directory of Envoy's process.
func (w *wasmBroker) sumInProxy(t *testing.T, command string) (sum int) {
	t.Helper()
	text, err := run(t.Context(), w.namespace, w.pods[0], proxy, "bash", "-ec", "cd /proc/$(pgrep -x envoy); "+command)
	if err != nil {
		t.Fatal(err)
	}
	for field := range strings.FieldsSeq(text) {
		number, err := strconv.Atoi(field)
		if err != nil {
			t.Fatal(err)
		}
		sum += number
	}
	return sum
}

// proxyMemory returns the resident memory of the broker's Envoy in MiB.
func (w *wasmBroker) proxyMemory(t *testing.T) int {
	t.Helper()
	return w.sumInProxy(t, "grep VmRSS status | tr -dc 0-9") >> 10
}

// cpuPerUnit returns the microseconds of CPU that the broker's Envoy uses for a load on a port.
func (w *wasmBroker) cpuPerUnit(t *testing.T, load costLoad, port int) float64 {
	t.Helper()
	const userAndSystemTicks, microsecondsPerTick = "cut -d ' ' -f 14,15 stat", 10_000
	before := w.sumInProxy(t, userAndSystemTicks)
	out, err := run(t.Context(), w.namespace, alice+"-client", "client", strings.Fields(fmt.Sprintf("kafka-producer-perf-test.sh --topic orders --num-records %d --record-size %d --throughput -1 "+
		"--producer-props acks=1 batch.size=1 linger.ms=0 enable.idempotence=false max.in.flight.requests.per.connection=1 bootstrap.servers=%s",
		load.records, load.size, w.address(w.pods[0], port)))...)
	if err != nil || !strings.Contains(out, fmt.Sprintf("%d records sent", load.records)) {
		t.Fatalf("%v\n%s", err, out)
	}
	return float64(w.sumInProxy(t, userAndSystemTicks)-before) * microsecondsPerTick / load.units
}

// measure compares two ports of one sidecar, of which only one has the filter.
func (w *wasmBroker) measure(t *testing.T) string {
	t.Helper()
	w.load(t, exampleModule, nil)
	w.restart(t)
	w.deletes(t, w.securedCluster, nodes, true)
	if err := not(w.send(alice, deleteTopicRequest("x"))); err != nil {
		t.Fatalf("the new sidecar has no filter: %v", err)
	}
	t.Log("measuring")
	var results []string
	for _, load := range costLoads {
		costs, ports := map[int][]float64{}, []int{unfiltered, filtered}
		for range costRounds {
			for _, port := range ports {
				costs[port] = append(costs[port], w.cpuPerUnit(t, load, port))
			}
			slices.Reverse(ports)
		}
		summary := func(port int) string {
			sorted := slices.Sorted(slices.Values(costs[port]))
			return fmt.Sprintf("%.0f µs (%.0f to %.0f)", sorted[costRounds/2], sorted[0], sorted[costRounds-1])
		}
		results = append(results, fmt.Sprintf("per %s: %s without the filter, %s with it", load.unit, summary(unfiltered), summary(filtered)))
	}
	return fmt.Sprintf("the new sidecar loads the filter; Envoy's CPU, as the median and range of %d interleaved rounds, %s; its resident memory is then %d MiB",
		costRounds, strings.Join(results, "; "), w.proxyMemory(t))
}

// restart replaces the broker, which has no volume, and gives it a topic with one partition, so
// that a request never has two records.
func (w *wasmBroker) restart(t *testing.T) {
	t.Helper()
	w.replaced(t, w.stopBroker(t))
	if _, err := kadm.NewClient(w.client(t, nodes)).CreateTopic(t.Context(), 1, 1, nil, "orders"); err != nil {
		t.Fatal(err)
	}
	w.grant(t, 1)
}
