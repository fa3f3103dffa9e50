package e2e

// Proves: mutators/principal_builder_clients.go principal/src/main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kversion"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/sluice-dev/sluice/identity"
)

const (
	// oldClient is the service account of a Kafka 0.10 client.
	oldClient = "museum"
	// limits names the limits ConfigMap. limit is the produce quota in bytes per second, a tenth of
	// what each client attempts.
	limits = "kafka-limits"
	limit  = 10_000
)

// The broker's per-client MBeans and their attributes.
const (
	produced  = "kafka.server:type=Produce,*"
	rate      = "byte-rate"
	heldBack  = "throttle-time"
	requested = "dev.sluice.kafka:type=requests,deprecated=true,*"
	count     = "Count"
)

// This test uses Kafka 3.9, because Kafka 4 rejects the old client.
func TestClientMetricsAndQuotas(t *testing.T) {
	claim := prove(t, identities, "Brokers report and limit produce rates per service account")
	claim.ran("Kafka " + kafkaOnZooKeeper)
	l := layout{brokers: 1, watched: true, version: kafkaOnZooKeeper, accounts: []string{nodes, alice, bob, oldClient}}
	claim.half(t, without, "two accounts share one rate, `user=ANONYMOUS`", func(t *testing.T, namespace string) {
		g := l.apply(t, namespace)
		g.ready(t)
		g.mayWrite(t, alice, bob)
		g.setDefaultQuota(t)
		g.writes(t, alice)
		g.writes(t, bob)
		eventually(t, "a rate of all clients together", func(ctx context.Context) error {
			rates, err := g.measured(ctx, produced, rate)
			for bean := range rates {
				if !strings.Contains(bean, "user=ANONYMOUS") {
					t.Fatalf("the broker reports a named user: %s", bean)
				}
			}
			return err
		})
	})
	claim.half(t, with, "each has its own rate; only the limited account is throttled, and editing the ConfigMap swaps them "+
		"without a restart; a Kafka 0.10 client is reported by its account", func(t *testing.T, namespace string) {
		reinstall(t, "settings.identity.clients=true", "settings.identity.limits="+limits)
		create(t, &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: limits}, Data: map[string]string{identity.LimitsKey: limitOf(namespace, alice)},
		})
		g := l.apply(t, namespace)
		g.ready(t)
		g.mayWrite(t, alice, bob, oldClient)
		before, err := getPod(t.Context(), namespace, g.pods[0])
		if err != nil {
			t.Fatal(err)
		}
		g.writes(t, alice)
		g.writes(t, bob)
		g.waitForThrottling(t, alice, bob)
		patch(t, object("v1", "ConfigMap", namespace, limits), fmt.Sprintf(`{"data":{%q:%q}}`, identity.LimitsKey, limitOf(namespace, bob)))
		g.waitForThrottling(t, bob, alice)
		after, err := getPod(t.Context(), namespace, g.pods[0])
		if err != nil {
			t.Fatal(err)
		}
		if after.UID != before.UID || status(after, "kafka").RestartCount != status(before, "kafka").RestartCount {
			t.Error("the broker was restarted")
		}
		g.writes(t, oldClient, kgo.MaxVersions(kversion.V0_10_2()))
		eventually(t, "the old client's name", func(ctx context.Context) error {
			old, err := g.of(ctx, oldClient, requested, count)
			if err == nil && old == 0 {
				err = errors.New("it was not counted")
			}
			return err
		})
		if others, err := g.of(t.Context(), bob, requested, count); err != nil || others > 0 {
			t.Errorf("%s has sent %v old requests, %v", bob, others, err)
		}
	})
}

func limitOf(namespace, account string) string {
	return fmt.Sprintf("%s/%s.producer_byte_rate = %d\n", namespace, account, limit)
}

// mayWrite creates a topic and allows the accounts to write to it.
func (g *securedCluster) mayWrite(t *testing.T, accounts ...string) {
	t.Helper()
	admin := kadm.NewClient(g.client(t, nodes))
	eventually(t, "the topic", func(ctx context.Context) error {
		created, err := admin.CreateTopic(ctx, 1, 1, nil, "orders")
		if errors.Is(created.Err, kerr.TopicAlreadyExists) {
			return nil
		}
		return errors.Join(err, created.Err)
	})
	principals := make([]string, len(accounts))
	for i, account := range accounts {
		principals[i] = g.principal(account)
	}
	results, err := admin.CreateACLs(t.Context(), kadm.NewACLs().Topics("orders").Operations(kadm.OpWrite, kadm.OpDescribe).AllowHosts("*").Allow(principals...))
	if err != nil {
		t.Fatal(err)
	}
	for _, result := range results {
		if result.Err != nil {
			t.Fatalf("an ACL for %s: %v", result.Principal, result.Err)
		}
	}
}

// setDefaultQuota sets a very high default quota, because Kafka has no per-client rates without one.
func (g *securedCluster) setDefaultQuota(t *testing.T) {
	t.Helper()
	altered, err := kadm.NewClient(g.client(t, nodes)).AlterClientQuotas(t.Context(), []kadm.AlterClientQuotaEntry{{
		Entity: kadm.ClientQuotaEntity{{Type: "user"}}, Ops: []kadm.AlterClientQuotaOp{{Key: "producer_byte_rate", Value: 1e15}},
	}})
	for _, quota := range altered {
		err = errors.Join(err, quota.Err)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// writes produces at ten times the limit until the test ends.
func (g *securedCluster) writes(t *testing.T, account string, options ...kgo.Opt) {
	t.Helper()
	c := g.client(t, account, append(options, kgo.DefaultProduceTopic("orders"), kgo.DisableIdempotentWrite(),
		kgo.ProducerBatchCompression(kgo.NoCompression()))...) // the payload is all zeros
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		pace := time.NewTicker(50 * time.Millisecond)
		defer pace.Stop()
		for ctx.Err() == nil {
			_ = c.ProduceSync(ctx, &kgo.Record{Value: make([]byte, limit/2)}).FirstErr() // retry, as real clients do
			select {
			case <-ctx.Done():
			case <-pace.C:
			}
		}
	}()
	t.Cleanup(func() {
		cancel()
		<-done
	})
}

// waitForThrottling waits until the broker throttles one account while the other produces more.
func (g *securedCluster) waitForThrottling(t *testing.T, limited, free string) {
	t.Helper()
	eventually(t, limited+" is held to its limit, and "+free+" is not", func(ctx context.Context) error {
		waits, err := g.of(ctx, limited, produced, heldBack)
		if err != nil {
			return err
		}
		others, err := g.of(ctx, free, produced, heldBack)
		if err != nil {
			return err
		}
		writes, err := g.of(ctx, free, produced, rate)
		if err == nil && (waits == 0 || others > 0 || writes <= limit) {
			err = fmt.Errorf("answers to %s wait %v ms, and those to %s %v ms, who writes %v bytes a second", limited, waits, free, others, writes)
		}
		return err
	})
}

// of sums an MBean attribute for one account.
func (g *securedCluster) of(ctx context.Context, account, beans, attribute string) (sum float64, err error) {
	all, err := g.measured(ctx, beans, attribute)
	for bean, value := range all {
		if strings.Contains(bean+",", "client-namespace="+g.namespace+",") && strings.Contains(bean+",", "client-account="+account+",") {
			sum += value
		}
	}
	return sum, err
}

// measured reads an attribute of all matching MBeans inside the broker's pod. It fails if none
// matches.
func (g *securedCluster) measured(ctx context.Context, beans, attribute string) (map[string]float64, error) {
	// The tool must not bind the broker's JMX port.
	text, err := run(ctx, g.namespace, g.pods[0], "kafka", "env", "KAFKA_OPTS=", "KAFKA_HEAP_OPTS=-Xmx64M",
		"/opt/kafka/bin/kafka-run-class.sh", "org.apache.kafka.tools.JmxTool", "--jmx-url", "service:jmx:rmi:///jndi/rmi://127.0.0.1:9101/jmxrmi",
		"--object-name", beans, "--attributes", attribute, "--one-time", "--report-format", "properties")
	if err != nil {
		return nil, err
	}
	all := map[string]float64{}
	for line := range strings.Lines(text) {
		bean, written, found := strings.Cut(strings.TrimSpace(line), ":"+attribute+"=")
		if value, err := strconv.ParseFloat(written, 64); found && err == nil && !math.IsNaN(value) {
			all[bean] = value
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("the broker tells no %s of %s", attribute, beans)
	}
	return all, nil
}
