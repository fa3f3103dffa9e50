package e2e

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// startOpenCluster runs one node of the example in the namespace events, and logs first uses. A webhook
// pod that is shutting down may still answer with the previous settings, so it waits for those to go.
const startOpenCluster = `kubectl create namespace events
kubectl label namespace events istio-injection=enabled
sluice install --set 'identity.namespaces=[kafka, events]' --set settings.identity.learn=true
kubectl rollout status -n sluice-system deploy/sluice
while kubectl get pods -n sluice-system | grep Terminating >/dev/null; do sleep 1; done
sed -e 's/namespace: kafka/namespace: events/; s/kafka\.kafka\.svc/kafka.events.svc/g; s/,1@.*9093"/"/; s/replicas: 3/replicas: 1/; s/value: q1Sh/value: e2Sh/' \
  -e 's/KAFKA_DEFAULT_REPLICATION_FACTOR, value: "3"/KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR, value: "1"/' \
  -e 's/KAFKA_MIN_INSYNC_REPLICAS, value: "2"/KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND, value: "true"/' kafka.yaml | kubectl apply -f -
kubectl rollout status -n events statefulset/kafka`

// groupConsumer reads orders in a group and commits its offsets.
type groupConsumer struct {
	client       *kgo.Client
	read, denied atomic.Int64
}

func startConsumer(t *testing.T, g *securedCluster) *groupConsumer {
	t.Helper()
	c := &groupConsumer{client: g.client(t, bob, kgo.ConsumeTopics("orders"), kgo.ConsumerGroup("reports"), kgo.DisableAutoCommit())}
	go func() {
		for t.Context().Err() == nil {
			fetches := c.client.PollFetches(t.Context())
			if fetches.IsClientClosed() {
				return
			}
			err := errors.Join(fetches.Err(), c.client.CommitUncommittedOffsets(t.Context()))
			if errors.Is(err, kerr.TopicAuthorizationFailed) || errors.Is(err, kerr.GroupAuthorizationFailed) {
				c.denied.Add(1)
			} else if err == nil {
				c.read.Add(int64(fetches.NumRecords()))
			}
		}
	}()
	return c
}

// progresses returns when the consumer has read and committed more records.
func (c *groupConsumer) progresses(t *testing.T) {
	t.Helper()
	before := c.read.Load()
	eventually(t, "the consumer reads new records", func(context.Context) error {
		if c.denied.Load() > 0 {
			t.Fatal("the consumer was denied")
		}
		if c.read.Load() < before+3 {
			return errors.New("it has not")
		}
		return nil
	})
}

func (e *rolesExample) learnAndEnforce(t *testing.T) string {
	t.Helper()
	t.Cleanup(func() { deleteNamespace(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "events"}}) })
	succeeds(t, startOpenCluster)
	open := &securedCluster{namespace: "events", pods: []string{"kafka-0"}, bootstrap: []string{"bootstrap.events:9092"}, clientPods: e.clientPods}
	// The proxy of a client learns of the new broker a moment after its pod is ready.
	admin := kadm.NewClient(open.client(t, alice))
	eventually(t, "the topics are created", func(ctx context.Context) error {
		_, err := admin.CreateTopics(ctx, 3, 1, nil, "orders", "timed")
		return err
	})
	producer, consumer := open.work(t), startConsumer(t, open)
	consumer.progresses(t)

	roles := filepath.Join(t.TempDir(), "roles.yaml")
	succeeds(t, fmt.Sprintf("kubectl logs -n events kafka-0 -c kafka | sluice acl learn --to roles --cluster events/kafka - | tee %q", roles), "kafka-shop-checkout", "kafka-shop-reports")
	apply := fmt.Sprintf("sluice acl apply %q --live --cluster events/kafka --owner pipeline --prune", roles)
	fails(t, apply, "--allow-closing", "nothing was changed")
	succeeds(t, apply+" --allow-closing", "added, 0 removed")
	succeeds(t, apply, "nothing to change")
	succeeds(t, "sluice acl allow-controller --live --cluster events/kafka --allow-closing")
	consumer.progresses(t)
	// The brokers log every denial, also one that a client retries in silence.
	noDenials := func() {
		for line := range strings.Lines(succeeds(t, "kubectl logs -n events kafka-0 -c kafka | { grep 'is Denied' || true; }")) {
			if strings.Contains(line, "/ns/shop/") {
				t.Errorf("a client was denied: %s", line)
			}
		}
	}
	noDenials()

	producer.stop() // it gives up if no broker responds
	if <-producer.done; producer.err != nil {
		t.Error(producer.err)
	}
	succeeds(t, "kubectl set env -n events statefulset/kafka KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND=false\nkubectl rollout status -n events statefulset/kafka")
	open.work(t)
	consumer.progresses(t)
	consumer.client.Close()
	startConsumer(t, open).progresses(t)
	noDenials()

	// One controller now serves both clusters, each from its own namespace.
	second := &rolesExample{reports: open.client(t, bob, kgo.DisableIdempotentWrite(), kgo.RecordRetries(0))}
	second.awaitAccess(t, "timed", false)
	role, binding := kafkaRole("events", "timed", reportsAccount, "write", "timed")
	create(t, role)
	create(t, binding)
	second.awaitAccess(t, "timed", true)
	if may, err := e.mayWrite(t.Context(), "timed"); may || err != nil {
		t.Errorf("the first cluster: success is %t, %v", may, err)
	}
	return "`acl learn` reads the plugin's log, `acl apply` asks for consent and applies its Roles, and the broker restarts closed; a producer and a group consumer are never denied, " +
		"also after they restart. A binding in that cluster's namespace then grants access only there"
}
