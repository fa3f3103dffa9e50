package servers

import (
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sluice-dev/sluice/test/port"
)

var prometheusBinary = flag.String("prometheus", "", "`file` of the Prometheus or victoria-metrics server for TestUsage")

var jmxExporter = Release{"jmx-exporter", "1.0.1", []string{"io.prometheus.jmx:jmx_prometheus_javaagent:1.0.1"}, nil}

// monitor is a Prometheus that scrapes the JMX exporter through a proxy, which can cut it off.
type monitor struct {
	url     string
	cut     atomic.Bool
	scrapes atomic.Int64
	// since is the start of the period that acl diff reads.
	since time.Time
}

// startMonitor also adds the exporter to the JVMs that the test starts from now on.
func startMonitor(t *testing.T) *monitor {
	t.Helper()
	jars, err := jmxExporter.jars(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	rules, err := os.ReadFile("../../principal/jmx-exporter.yaml")
	if err != nil {
		t.Fatal(err)
	}
	free, directory := port.Free(t, 2), t.TempDir()
	// On a busy machine, reading Kafka's thousands of request metrics would time out, and cause real gaps.
	exporter := write(t, directory, "exporter.yaml", "excludeObjectNames: ['kafka.network:*']\n%s", rules)
	t.Setenv("JAVA_TOOL_OPTIONS", fmt.Sprintf("-javaagent:%s/jmx_prometheus_javaagent-%s.jar=%s:%s", jars, jmxExporter.Version, port.Local(free[0]), exporter))
	m := &monitor{url: "http://" + port.Local(free[1])}
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: port.Local(free[0])})
	forward.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	forward.ModifyResponse = func(*http.Response) error {
		if m.scrapes.Add(1); m.cut.Load() {
			return http.ErrAbortHandler
		}
		return nil
	}
	proxy := httptest.NewServer(forward)
	t.Cleanup(proxy.Close)
	config := write(t, directory, "prometheus.yaml", `scrape_configs:
  - {job_name: kafka, scrape_interval: 5s, static_configs: [{targets: [%q], labels: {namespace: bus, pod: main-0}}]}
`, proxy.Listener.Addr())
	arguments := []string{"--config.file", config, "--log.level", "error", "--storage.tsdb.path", filepath.Join(directory, "data"), "--web.listen-address", port.Local(free[1])}
	if strings.HasPrefix(filepath.Base(*prometheusBinary), "victoria-metrics") {
		// By default, it would hide the last 30 seconds.
		arguments = []string{"-promscrape.config", config, "-loggerLevel", "ERROR", "-storageDataPath", filepath.Join(directory, "data"), "-httpListenAddr", port.Local(free[1]), "-search.latencyOffset", "3s"}
	}
	server := exec.CommandContext(t.Context(), *prometheusBinary, arguments...)
	server.Stderr = t.Output()
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Wait() })
	return m
}

// await waits until the exporter has answered some more scrapes.
func (m *monitor) await(t *testing.T, scrapes int64) {
	t.Helper()
	want := m.scrapes.Load() + scrapes
	eventually(t, "scrapes", func() error {
		if got := m.scrapes.Load(); got < want {
			return fmt.Errorf("%d of %d", got, want)
		}
		return nil
	})
}

// tillGrants are the permissions of shop/till.
var tillGrants = []string{
	"write topics idle", "write topics earlier", "write topics once", "write topics again", "read topics once", "read topics feed",
	"read groups till", "create topics made", "create topics idle",
}

func tillRole(without string) string {
	var rules strings.Builder
	for _, grant := range tillGrants {
		if words := strings.Fields(grant); grant != without {
			fmt.Fprintf(&rules, "- {apiGroups: [kafka.sluice.dev], verbs: [%s], resources: [%s], resourceNames: [%s]}\n", words[0], words[1], words[2])
		}
	}
	return `apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: till, namespace: bus}
roleRef: {kind: Role, name: till}
subjects: [{kind: ServiceAccount, name: till, namespace: shop}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: till, namespace: bus}
rules:
` + rules.String()
}

// revoking checks the result of acl diff for a pull request that removes one grant.
func (m *monitor) revoking(t *testing.T, grant string, code int, text string, flags ...string) {
	t.Helper()
	got, stdout, stderr := sluice(t, tillRole(grant), slices.Concat([]string{
		"acl", "diff", write(t, t.TempDir(), "old.yaml", "%s", tillRole("")), "-", "--cluster", "bus/main",
		"--prometheus", m.url, "--since", fmt.Sprintf("%.0fs", time.Since(m.since).Seconds()), "--fail-on", "in-use",
	}, flags)...)
	t.Logf("revoking %s %s: exit code %d\n%s%s", grant, flags, got, stdout, stderr)
	if got != code || !strings.Contains(stdout+stderr, text) {
		t.Errorf("want exit code %d and %q", code, text)
	}
}

func TestUsageAcrossABrokerRestart(t *testing.T) {
	if *prometheusBinary == "" {
		t.Skip("run make test-usage")
	}
	for _, r := range KafkaReleases {
		if _, err := r.jars(t.Context()); err != nil { // before Maven would get the exporter too
			t.Fatal(err)
		}
		t.Run(r.Version, func(t *testing.T) { usageAcrossRestart(t, r) })
	}
}

func usageAcrossRestart(t *testing.T, r Release) {
	m := startMonitor(t)
	n := startMeshNode(t, r, "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\nreplica.selector.class=dev.sluice.kafka.CountingReplicaSelector\n", []string{"shop/till"})
	admin := n.client(t, "admin")
	defer admin.Close()
	fill(t, admin, "idle", "earlier", "once", "again", "feed")
	n.applying(t, "admin", tillRole(""), "--allow-closing", 0, "ACLs added")
	produce := func(topic string) {
		client := n.meshClient(t, "shop/till", kgo.DisableIdempotentWrite())
		defer client.Close()
		if err := client.ProduceSync(t.Context(), &kgo.Record{Topic: topic}).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	// Only another class of the plugin counts at first, so this use leaves no trace.
	m.await(t, 3)
	m.since = time.Now()
	produce("idle")
	m.await(t, 3)
	n.process.Stop()
	n.start(t, "authorizer.class.name=dev.sluice.kafka.CountingAuthorizer\n")
	produce("earlier")
	produce("again")
	m.await(t, 8)
	m.revoking(t, "write topics idle", 2, "main-0 showed no sign of a counting authorizer")
	m.since = time.Now()
	m.await(t, 2)

	produce("once") // its counter never changes, and is gone after the restart
	consumer := n.meshClient(t, "shop/till", kgo.ConsumeTopics("feed"), kgo.ConsumerGroup("till"))
	if err := consumer.PollFetches(t.Context()).Err(); err != nil {
		t.Fatal(err)
	}
	if _, err := kadm.NewClient(consumer).CreateTopic(t.Context(), 1, 1, nil, "made"); err != nil {
		t.Fatal(err)
	}
	consumer.Close()
	m.await(t, 3)
	m.revoking(t, "write topics again", 0, "unused")

	n.process.Stop()
	time.Sleep(40 * time.Second) // as long as a pod may take, and longer than the gap below
	n.start(t, "")
	produce("again") // its counter is 1 before and after
	m.await(t, 3)
	m.revoking(t, "write topics once", 1, "in use: Produce")
	m.revoking(t, "write topics again", 1, `"in-use"`, "-o", "json")
	m.revoking(t, "read topics feed", 1, "in use: Fetch")
	m.revoking(t, "create topics made", 1, "in use: CreateTopics")
	for _, idle := range []string{"write topics idle", "write topics earlier", "read topics once", "create topics idle"} {
		m.revoking(t, idle, 0, "unused")
	}
	m.revoking(t, "read groups till", 2, "only topics are counted", "--assume-idle")
	m.revoking(t, "write topics idle", 2, "no client metrics of this cluster", "--since", "7d")

	m.cut.Store(true)
	m.await(t, 2)
	produce("earlier")
	m.await(t, 4)
	m.revoking(t, "write topics idle", 2, "the metrics are incomplete")
	m.cut.Store(false)
	m.await(t, 6) // VictoriaMetrics takes a while to show them
	m.revoking(t, "write topics idle", 0, "unused")
	m.revoking(t, "write topics earlier", 1, "in use")
	m.revoking(t, "write topics once", 1, "in use")

	m.since = time.Now()
	t.Setenv("JAVA_TOOL_OPTIONS", "")
	second := configure(t, r, "info", nil, "process.roles=broker\nnode.id=2\ncontroller.quorum.voters=%s\ncontroller.listener.names=CONTROLLER\nlisteners=CLIENT_LISTENERS\n",
		n.property(t, "controller.quorum.voters"))
	format(t, r, filepath.Join(second.directory, "server.properties"))
	second.start(t, quickStart)
	m.await(t, 4)
	m.revoking(t, "write topics idle", 2, "only 1 of 2 active brokers")
}
