package e2e

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

var provesRestart = flag.Bool("restart", false, "enables TestSafeRestart")

const restartHeading = "\n## Safe restarts\n"

const restartSection = restartHeading + `
` + "`make e2e-restart`" + ` writes this section when [TestSafeRestart](../test/e2e/restart_test.go) passes. It ran with
%s.
No pod had a readiness probe. The Kafka and ZooKeeper images are the test cluster's stand-ins, with the released jars.

| cluster | outcome |
|---|---|
%s
In the clusters with brokers, ` + "`acks=all`" + ` producers wrote throughout, to a topic with replication factor 3 and min ISR 2. No sample of its ISRs was below 2,
no write got ` + "`NOT_ENOUGH_REPLICAS`" + `, and every acknowledged record was read back once.
`

// restartScenarios go into the proof with their outcomes.
var restartScenarios = []struct {
	name    string
	run     func(*testing.T, string)
	outcome string
}{
	{"Three combined nodes with mesh identity", restartCombined,
		"a topic with one replica is refused; `--all`, killed during the second restart and run again, restarts each node once and restores the preferred leaders; " +
			"with one broker down, it times out, names the partitions and evicts nothing"},
	{"Three ZooKeeper servers and three brokers", restartOnZooKeeper,
		"it evicts no broker while an ACL hides a topic; it then carries out the plan, and ZooKeeper holds one election, when its leader restarts last"},
	{"Three dedicated controllers", restartControllers,
		"it waits for a PodDisruptionBudget, and then applies a new template under `OnDelete`, the leader last"},
	{"Three combined nodes that join the mesh", restartIntoTheMesh,
		"under STRICT it refuses before the first eviction; under PERMISSIVE it adds the sidecars; it refuses to remove them while a DestinationRule requires mTLS"},
}

func TestSafeRestart(t *testing.T) {
	if !*provesRestart {
		t.Skip("run it with make e2e-restart")
	}
	var rows []string
	for _, scenario := range restartScenarios {
		t.Run(scenario.name, func(t *testing.T) {
			scenario.run(t, newNamespace(t, with))
			rows = append(rows, fmt.Sprintf("| %s | %s |\n", scenario.name, scenario.outcome))
		})
	}
	if t.Failed() || *proofFile == "" || len(rows) < len(restartScenarios) {
		return
	}
	versions, err := versionsOfCluster(t.Context())
	if err == nil {
		versions = fmt.Sprintf("Kafka %s and %s, ZooKeeper %s, %s", kafkaNewest, kafkaOnZooKeeper, zooKeeperVersions(t)[0], versions)
		err = writeSection(restartHeading, fmt.Sprintf(restartSection, versions, strings.Join(rows, "")))
	}
	if err != nil {
		t.Fatal(err)
	}
}

func restartCombined(t *testing.T, namespace string) {
	g := layouts[0].apply(t, namespace)
	g.ready(t)
	g.grant(t, 3)
	admin := kadm.NewClient(g.client(t, nodes))
	if _, err := admin.AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "min.insync.replicas", Value: new("2")}}, "orders"); err != nil {
		t.Fatal(err)
	}
	haveTopic(t, admin, "scratch", 1)
	before := podUIDs(t, namespace)
	runRestart(t, namespace, "", 0, "lists no pod to restart")
	runRestart(t, namespace, "--all", 1, "scratch (replication factor 1, min 1)", "--allow-downtime=scratch")
	runRestart(t, namespace, "--all --allow-downtime=orders", 1, "scratch (replication factor 1, min 1)")
	g.whole(t)
	runRestart(t, namespace, "--all --allow-downtime=scratch --dry-run", 0, "downtime: the replication factor is not above min.insync.replicas for 1 topic: scratch")
	if _, err := admin.DeleteTopic(t.Context(), "scratch"); err != nil {
		t.Fatal(err)
	}
	g.whole(t)
	runRestart(t, namespace, "--all --dry-run", 0, "Would restart 3 pods", "(leader)\n")
	assertReplaced(t, namespace, before)

	work, isrs := g.work(t), g.watchISRs(t)
	first := killRestartAt(t, namespace, "--all", "[2/3] evicted")
	second := runRestart(t, namespace, "--all", 0, "Resuming", "preferred leader election")
	if order := evicted(first + second); len(order) != 3 {
		t.Errorf("evicted %q", order)
	}
	assertReplaced(t, namespace, before, g.pods...)
	assertPreferredLeaders(t, admin)
	t.Log(isrs.assertMinISR(t))
	runRestart(t, namespace, "", 0, "lists no pod to restart")

	// Kubernetes sees nothing wrong with two replicas, so only Kafka's answers can tell.
	patch(t, object("apps/v1", "StatefulSet", namespace, "kafka"), `{"spec":{"replicas":2}}`)
	if err := gone(t.Context(), object("v1", "Pod", namespace, "kafka-2")); err != nil {
		t.Fatal(err)
	}
	before = podUIDs(t, namespace)
	runRestart(t, namespace, "--all --allow-downtime --timeout 10s", 1, "below min.insync.replicas: orders-0 (ISR", "orders-1", "would lack a majority")
	assertReplaced(t, namespace, before)
	work.nothingLost(t)
}

func restartOnZooKeeper(t *testing.T, namespace string) {
	const annotation = `{"metadata":{"annotations":{"sluice.dev/service-links":%q}}}`
	patch(t, object("v1", "Namespace", "", namespace), fmt.Sprintf(annotation, "shadow"))
	apply(t, namespace, "zookeeper.yaml", map[string]any{"Version": zooKeeperVersions(t)[0], "Replicas": 3})
	apply(t, namespace, "kafka-client.yaml", map[string]any{"Version": kafkaNewest, "Accounts": []string{nodes, alice}})
	elected(t, namespace, zooKeepers)
	apply(t, namespace, "restart-zookeeper.yaml", map[string]any{"Version": kafkaOnZooKeeper})
	g := &securedCluster{namespace: namespace, pods: []string{"kafka-0", "kafka-1", "kafka-2"}}
	for _, pod := range g.pods {
		g.bootstrap = append(g.bootstrap, g.address(pod, 9092))
		waitForLog(t, namespace, pod, "kafka", `\[KafkaServer id=\d\] started`)
	}
	admin := kadm.NewClient(g.client(t, nodes))
	haveTopic(t, admin, "orders", 3)
	haveTopic(t, admin, "hidden", 3)
	g.whole(t)
	before := podUIDs(t, namespace)
	runRestart(t, namespace, "", 0, "lists no pod to restart") // shadow mode changes nothing

	// With allow.everyone.if.no.acl.found, any ACL on a topic hides it from the other principals.
	acl := kadm.NewACLs().Topics("hidden").ResourcePatternType(kadm.ACLPatternLiteral).Operations(kadm.OpRead).Allow("User:owner").AllowHosts("*")
	if _, err := admin.CreateACLs(t.Context(), acl); err != nil {
		t.Fatal(err)
	}
	runRestart(t, namespace, "kafka --all --timeout 5s", 1, `"hidden"`, "Describe on all topics")
	assertReplaced(t, namespace, before)
	if _, err := admin.DeleteACLs(t.Context(), acl); err != nil {
		t.Fatal(err)
	}

	patch(t, object("v1", "Namespace", "", namespace), fmt.Sprintf(annotation, "enforce"))
	work, isrs, epoch := g.work(t), g.watchISRs(t), zooKeeperEpoch(t, namespace)
	output := runRestart(t, namespace, "", 0, "the restart is complete")
	if order := strings.Join(evicted(output), ","); !regexp.MustCompile(`^(zookeeper-\d,){2}zookeeper-\d \(leader\),(kafka-\d,){2}kafka-\d \(leader\)$`).MatchString(order) {
		t.Errorf("evicted %s", order)
	}
	// Each loss of the quorum ends in an election, which starts an epoch.
	if now := zooKeeperEpoch(t, namespace); now != epoch+1 {
		t.Errorf("ZooKeeper's epoch went from %d to %d", epoch, now)
	}
	assertReplaced(t, namespace, before, slices.Concat(g.pods, zooKeepers)...)
	assertPreferredLeaders(t, admin)
	t.Log(isrs.assertMinISR(t))
	work.nothingLost(t)
}

func restartControllers(t *testing.T, namespace string) {
	haveSecret(t, namespace)
	apply(t, namespace, "restart-controllers.yaml", map[string]any{"Version": kafkaNewest})
	pods := []string{"controller-0", "controller-1", "controller-2"}
	for _, pod := range pods {
		waitForLog(t, namespace, pod, "kafka", kraftStarted)
	}
	before := podUIDs(t, namespace)
	patch(t, object("apps/v1", "StatefulSet", namespace, "controller"), `{"spec":{"template":{"metadata":{"labels":{"revision":"next"}}}}}`)
	runRestart(t, namespace, "", 0, "3 pods from an older template")
	runRestart(t, namespace, "--all", 1, "metadata.labels[revision]: added next", "--apply-template")
	runRestart(t, namespace, "statefulset/controller --timeout 15s", 1, "metadata.labels[revision]: added next", "disruption budget")
	assertReplaced(t, namespace, before)
	patch(t, object("policy/v1", "PodDisruptionBudget", namespace, "controller"), `{"spec":{"maxUnavailable":1}}`)
	if order := evicted(runRestart(t, namespace, "statefulset/controller", 0)); len(order) != 3 || !strings.HasSuffix(order[2], "(leader)") {
		t.Errorf("evicted %q", order)
	}
	assertReplaced(t, namespace, before, pods...)
}

func restartProcess(ctx context.Context, t *testing.T, namespace, arguments string, out io.Writer) *exec.Cmd {
	t.Helper()
	t.Log("$ sluice restart " + arguments)
	command := exec.CommandContext(ctx, filepath.Join(root, "bin", "sluice"), strings.Fields(fmt.Sprintf(
		"restart --timeout %s -n %s --mutating-configuration %s --validating-configuration %s %s", waitTimeout, namespace, mutatingName, sluiceNamespace, arguments))...)
	command.Stdout = io.MultiWriter(out, t.Output())
	command.Stderr = command.Stdout
	return command
}

// runRestart checks the exit code and that the output has each text, and returns it.
func runRestart(t *testing.T, namespace, arguments string, code int, texts ...string) string {
	t.Helper()
	var out bytes.Buffer
	command := restartProcess(t.Context(), t, namespace, arguments, &out)
	if err := command.Run(); command.ProcessState.ExitCode() != code {
		t.Fatalf("want exit code %d: %v", code, err)
	}
	if err := containsAll(out.String(), texts...); err != nil {
		t.Error(err)
	}
	return out.String()
}

// tripwire collects output, and calls trip once it has a text.
type tripwire struct {
	seen strings.Builder
	text string
	trip func()
}

func (w *tripwire) Write(p []byte) (int, error) {
	if w.seen.Write(p); strings.Contains(w.seen.String(), w.text) {
		w.trip()
	}
	return len(p), nil
}

// killRestartAt sends SIGKILL once the command has printed a text, and returns its output.
func killRestartAt(t *testing.T, namespace, arguments, text string) string {
	t.Helper()
	ctx, kill := context.WithCancel(t.Context())
	defer kill()
	out := &tripwire{text: text, trip: kill}
	if err := restartProcess(ctx, t, namespace, arguments, out).Run(); err == nil || !strings.Contains(err.Error(), "signal: killed") {
		t.Fatalf("the command ended before it was killed: %v", err)
	}
	return out.seen.String()
}

// evicted returns the evictions that an output reports, in order.
func evicted(output string) (pods []string) {
	for _, match := range regexp.MustCompile(`\] evicted (.*)`).FindAllStringSubmatch(output, -1) {
		pods = append(pods, match[1])
	}
	return pods
}

func podUIDs(t *testing.T, namespace string) map[string]types.UID {
	t.Helper()
	var pods corev1.PodList
	if err := testCluster.List(t.Context(), &pods, client.InNamespace(namespace)); err != nil {
		t.Fatal(err)
	}
	uids := map[string]types.UID{}
	for i := range pods.Items {
		if pod := &pods.Items[i]; pod.DeletionTimestamp == nil {
			uids[pod.Name] = pod.UID
		}
	}
	return uids
}

// assertReplaced checks that exactly these pods are no longer the same.
func assertReplaced(t *testing.T, namespace string, before map[string]types.UID, want ...string) {
	t.Helper()
	now := podUIDs(t, namespace)
	got := slices.DeleteFunc(slices.Sorted(maps.Keys(before)), func(name string) bool { return now[name] == before[name] })
	if !slices.Equal(got, want) {
		t.Fatalf("replaced %q, want %q", got, want)
	}
}

func haveTopic(t *testing.T, admin *kadm.Client, name string, replicas int16) {
	t.Helper()
	eventually(t, "topic "+name, func(ctx context.Context) error {
		if _, err := admin.CreateTopic(ctx, 3, replicas, nil, name); !errors.Is(err, kerr.TopicAlreadyExists) {
			return err
		}
		return nil
	})
}

func assertPreferredLeaders(t *testing.T, admin *kadm.Client) {
	t.Helper()
	topics, err := admin.ListTopics(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	topics.EachPartition(func(p kadm.PartitionDetail) {
		if p.Leader != p.Replicas[0] || len(p.ISR) < len(p.Replicas) {
			t.Errorf("%s-%d has leader %d, replicas %v and ISR %v", p.Topic, p.Partition, p.Leader, p.Replicas, p.ISR)
		}
	})
}

// zooKeeperEpoch returns the upper half of the leader's last transaction ID.
func zooKeeperEpoch(t *testing.T, namespace string) uint64 {
	t.Helper()
	for _, pod := range zooKeepers {
		answer, _ := run(t.Context(), namespace, pod, "zookeeper", "sh", "-c", "echo srvr | nc -w 5 127.0.0.1 2181")
		if match := regexp.MustCompile(`Zxid: 0x([0-9a-f]+)\s+Mode: leader`).FindStringSubmatch(answer); match != nil {
			zxid, _ := strconv.ParseUint(match[1], 16, 64)
			return zxid >> 32
		}
	}
	t.Fatal("ZooKeeper has no leader")
	return 0
}
