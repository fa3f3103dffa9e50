package e2e

// Proves: examples/failover docs/failover.md

import (
	"context"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

var provesFailover = flag.Bool("failover", false, "enables TestFailover, which must run alone and on make cluster")

const (
	failoverGuide = root + "/docs/failover.md"
	// The numbers of orders that the guide writes and consumes before the failover.
	ordersWritten, ordersConsumed = 1000, 700
)

// addMirrorMaker mounts MirrorMaker's two jars and a start script, which the test cluster's Kafka
// image lacks. Its arguments are a directory and the Kafka version.
const addMirrorMaker = `for jar in connect-mirror connect-mirror-client; do
  mvn --quiet --batch-mode org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy -Dartifact=org.apache.kafka:$jar:%[2]s -DoutputDirectory=%[1]q
done
kubectl create configmap -n mirror program --from-file %[1]q --from-literal 'start=#!/bin/sh
CLASSPATH="/program/*" exec /opt/kafka/bin/kafka-run-class.sh org.apache.kafka.connect.mirror.MirrorMaker "$@"'
kubectl patch -n mirror deploy/mirror -p '
spec:
  template:
    spec:
      volumes: [{name: program, configMap: {name: program, defaultMode: 493}}]
      containers:
      - name: mirror
        volumeMounts:
        - {name: program, mountPath: /program}
        - {name: program, mountPath: /opt/kafka/bin/connect-mirror-maker.sh, subPath: start}'
`

// inGuide prefixes commands with the guide's directory and its shell function.
func inGuide(t *testing.T, commands string) string {
	t.Helper()
	function, _, _ := strings.Cut(documented(t, failoverGuide, "checkout()"), "\n")
	return "cd ../failover\n" + function + "\n" + commands
}

// guideStep returns the guide's shell block that contains a text.
func guideStep(t *testing.T, text string) string {
	t.Helper()
	return inGuide(t, documented(t, failoverGuide, text))
}

func TestFailover(t *testing.T) {
	if !*provesFailover {
		t.Skip("run it with make e2e-failover")
	}
	startBothClusters(t)
	if read := ordersIn(succeeds(t, guideStep(t, "seq 1000"))); len(read) != ordersConsumed {
		t.Fatalf("the consumer read %d orders on the active cluster", len(read))
	}
	const reports = "kubectl exec -n shop deploy/reports -- /opt/kafka/bin/kafka-console-consumer.sh --group reports --from-beginning --max-messages 1 --timeout-ms 60000"
	prints(t, reports+" --bootstrap-server bootstrap.kafka:9092 --topic pay.cards", "TopicAuthorizationException")

	succeeds(t, strings.Replace(guideStep(t, "apply -f mirror.yaml"), "kubectl rollout", fmt.Sprintf(addMirrorMaker, t.TempDir(), kafkaNewest)+"kubectl rollout", 1))
	synced := awaitSyncedOffset(t)
	prints(t, guideStep(t, "echo stray"), "AuthorizationException")
	if log := succeeds(t, "kubectl logs -n mirror deploy/mirror -c mirror | { grep -i 'AuthorizationException\\|not authorized' || true; }"); log != "" {
		t.Error("MirrorMaker lacks a permission")
	}

	succeeds(t, "kubectl scale -n kafka statefulset/kafka --replicas 0\nkubectl delete -n kafka pod/kafka-0 --grace-period 1 --ignore-not-found")
	succeeds(t, guideStep(t, "delete -n kafka -f active.yaml"))
	prints(t, "sluice who-can write topic orders --live -n standby", "ok  "+checkoutPrincipal)
	output := succeeds(t, guideStep(t, "echo 1001"))
	read := ordersIn(output)
	if len(read) == 0 || read[0] <= synced || read[0] > ordersConsumed+1 || strings.Contains(output, "stray") {
		t.Fatalf("the consumer must resume after order %d, and at %d or before; it read %v", synced, ordersConsumed+1, read)
	}
	var want []int
	for order := read[0]; order <= ordersWritten+1; order++ {
		want = append(want, order)
	}
	if !slices.Equal(read, want) {
		t.Fatalf("want each order from %d to %d once, got %v", read[0], ordersWritten+1, read)
	}
	succeeds(t, inGuide(t, "checkout console-consumer --bootstrap-server bootstrap.standby:9092 --topic pay.cards --group checkout --from-beginning --max-messages 1 --timeout-ms 60000"), "card\n")
	prints(t, guideStep(t, "deploy/reports"), "TopicAuthorizationException")
	succeeds(t, reports+" --bootstrap-server bootstrap.standby:9092 --topic orders", "Processed a total of 1 messages")

	succeeds(t, "kubectl scale -n kafka statefulset/kafka --replicas 1\nkubectl rollout status -n kafka statefulset/kafka")
	prints(t, inGuide(t, "echo late | checkout console-producer --bootstrap-server bootstrap.kafka:9092 --topic orders"), "AuthorizationException")

	if t.Failed() || *proofFile == "" {
		return
	}
	versions, err := versionsOfCluster(t.Context())
	if err == nil {
		err = writeSection(failoverHeading, fmt.Sprintf(failoverSection, versions, ordersConsumed, ordersWritten, read[0], ordersWritten+1, ordersConsumed+1-read[0]))
	}
	if err != nil {
		t.Fatal(err)
	}
}

// startBothClusters runs the guide's setup, and returns once both clusters have their ACLs.
func startBothClusters(t *testing.T) {
	t.Helper()
	added := []string{"mirror", "standby"}
	for _, name := range added {
		if err := testCluster.Get(t.Context(), client.ObjectKey{Name: name}, &corev1.Namespace{}); !apierrors.IsNotFound(err) {
			t.Fatalf("namespace %s must not exist, because this test deletes it (lookup error: %v)", name, err)
		}
	}
	reserveExample(t, "-f", root+"/examples/failover/values.yaml")
	t.Cleanup(func() {
		for _, name := range added {
			deleteNamespace(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}})
		}
	})
	repository, tag := image()
	succeeds(t, strings.Replace(guideStep(t, "sluice install"), "sluice install -f values.yaml", installExample+" --set image.repository="+repository+" --set image.tag="+tag, 1))
	prints(t, "sluice who-can write topic orders --live -n kafka", "ok  "+checkoutPrincipal)
	prints(t, "sluice who-can write topic orders --live -n standby", "ok  User:spiffe://cluster.local/ns/mirror/sa/mirror")
	if err := noteEnvoy(t.Context(), "kafka", "kafka-0"); err != nil {
		t.Fatal(err)
	}
}

// awaitSyncedOffset returns the group's offset on the standby, once all orders are mirrored.
func awaitSyncedOffset(t *testing.T) (offset int) {
	t.Helper()
	row := regexp.MustCompile(fmt.Sprintf(`checkout +orders +0 +([1-9]\d*) +%d `, ordersWritten))
	describe := guideStep(t, "--describe --group")
	eventually(t, "the standby has all orders and the group's offset", func(ctx context.Context) error {
		output, _ := attemptScript(ctx, describe)
		found := row.FindStringSubmatch(output)
		if found == nil {
			return fmt.Errorf("it reports:\n%s", output)
		}
		var err error
		offset, err = strconv.Atoi(found[1])
		return err
	})
	return offset
}

// ordersIn returns the lines of a consumer's output that are order numbers.
func ordersIn(output string) (orders []int) {
	for line := range strings.Lines(output) {
		if order, err := strconv.Atoi(strings.TrimSpace(line)); err == nil {
			orders = append(orders, order)
		}
	}
	return orders
}

const failoverHeading = "\n## Failover\n"

const failoverSection = failoverHeading + `
` + "`make e2e-failover`" + ` writes this section when [TestFailover](../test/e2e/failover_test.go) passes. It ran with
%s.

The test ran the commands of [the failover guide](../docs/failover.md). It killed the active broker once MirrorMaker had caught up.

| check | outcome |
|---|---|
| The consumer resumes on the standby | it had read %d of %d orders; on the standby it read every order from %d to %d, repeating %d and missing none |
| A denied account stays denied | with an Allow on all topics and a Deny on the prefix ` + "`pay.`" + `, it reads the mirrored orders, but not the mirrored payments |
| Producers stay off the standby | a write before the failover is denied, and one after it is stored |
| The old cluster returns | the controller revokes the producer's access there |
| MirrorMaker's permissions suffice | its log has no authorization error |

Both Kafka clusters had one node and ran in one Kubernetes cluster, and each topic had one partition. The test's Kafka image lacks MirrorMaker,
so the test mounts Apache's two jars and a stand-in for their start script.
`
