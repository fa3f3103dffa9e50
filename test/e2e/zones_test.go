package e2e

// Proves: mutators/rack.go workload/route_from.go

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// brokerZones lists the zone of each broker. Two share a zone, so three replicas span three zones
// only with rack awareness.
var brokerZones = []string{"a", "a", "b", "c"}

// reader is the account whose pod the test connects from.
const reader = "reader"

// The single node is relabeled before each broker starts, which simulates three zones.
func TestRackAwareness(t *testing.T) {
	claim := prove(t, zones, "Kafka places three replicas in three zones, and a consumer fetches from its own zone")
	claim.ran("Kafka " + kafkaNewest)
	claim.half(t, without, "some partitions have two replicas in one zone, and a consumer with `client.rack` fetches from a leader in another zone", func(t *testing.T, namespace string) {
		g := startInZones(t, namespace)
		leader, _, spread, from := g.readsFromItsZone(t)
		if spread {
			t.Error("all partitions lie in three zones, although no broker has a rack")
		}
		if from != leader {
			t.Errorf("the consumer reads from broker %d, and not from the leader, %d", from, leader)
		}
	})
	claim.half(t, with, "each partition has a replica in each zone, and the consumer fetches from the one in its zone", func(t *testing.T, namespace string) {
		g := startInZones(t, namespace)
		_, closest, spread, from := g.readsFromItsZone(t)
		if !spread {
			t.Error("some partitions have two copies in one zone")
		}
		if from != closest {
			t.Errorf("the consumer reads from broker %d, and not from that in its zone, %d", from, closest)
		}
	})
}

// startInZones starts the brokers in turn, each while the nodes have its zone label.
func startInZones(t *testing.T, namespace string) *securedCluster {
	t.Helper()
	moveBack(t)
	apply(t, namespace, "kafka-zones.yaml", map[string]any{"Version": kafkaNewest})
	apply(t, namespace, "kafka-client.yaml", map[string]any{"Version": kafkaNewest, "Accounts": []string{reader}})
	g := &securedCluster{namespace: namespace}
	for i, zone := range brokerZones {
		moveNodes(t, zone)
		var set appsv1.StatefulSet
		if err := testCluster.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: "kafka"}, &set); err != nil {
			t.Fatal(err)
		}
		scaled := set.DeepCopy()
		scaled.Spec.Replicas = new(int32(i + 1))
		if err := testCluster.Patch(t.Context(), scaled, client.MergeFrom(&set)); err != nil {
			t.Fatal(err)
		}
		name := "kafka-" + strconv.Itoa(i)
		boundIn(t, namespace, name, zone)
		meshed(t, namespace, name)
		waitForLog(t, namespace, name, "kafka", kraftStarted)
		g.bootstrap = append(g.bootstrap, fmt.Sprintf("%s.kafka.%s.svc.cluster.local:9092", name, namespace))
	}
	meshed(t, namespace, reader+"-client")
	return g
}

// boundIn waits until a pod has the zone label. If the API server copied the node's previous label,
// the pod is replaced.
func boundIn(t *testing.T, namespace, name, zone string) {
	t.Helper()
	eventually(t, fmt.Sprintf("pod %s is in zone %s", name, zone), func(ctx context.Context) error {
		pod, err := getPod(ctx, namespace, name)
		if err != nil {
			return err
		}
		switch found := pod.Labels[corev1.LabelTopologyZone]; {
		case found == zone:
			return nil
		case pod.Spec.NodeName == "" || pod.DeletionTimestamp != nil:
			return errors.New("it is not bound yet")
		default:
			return errors.Join(fmt.Errorf("it is in zone %q", found), testCluster.Delete(ctx, pod, client.GracePeriodSeconds(1)))
		}
	})
}

// moveNodes sets the zone label of all nodes, or removes it if zone is empty.
func moveNodes(t *testing.T, zone string) {
	t.Helper()
	var nodes corev1.NodeList
	if err := testCluster.List(t.Context(), &nodes); err != nil {
		t.Fatal(err)
	}
	for i := range nodes.Items {
		label(t.Context(), t, &nodes.Items[i], zone)
	}
}

func label(ctx context.Context, t *testing.T, node *corev1.Node, zone string) {
	t.Helper()
	moved := node.DeepCopy()
	if zone == "" {
		delete(moved.Labels, corev1.LabelTopologyZone)
	} else {
		moved.Labels[corev1.LabelTopologyZone] = zone
	}
	if err := testCluster.Patch(ctx, moved, client.MergeFrom(node)); err != nil {
		t.Errorf("moving %s to zone %q: %v", node.Name, zone, err)
	}
}

// moveBack restores the nodes' zone labels when the test ends.
func moveBack(t *testing.T) {
	t.Helper()
	var before corev1.NodeList
	if err := testCluster.List(t.Context(), &before); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		for i := range before.Items {
			var now corev1.Node
			if err := testCluster.Get(context.Background(), client.ObjectKeyFromObject(&before.Items[i]), &now); err != nil {
				t.Error(err)
				continue
			}
			label(context.Background(), t, &now, before.Items[i].Labels[corev1.LabelTopologyZone])
		}
	})
}

// lastFetched records the broker that last responded to a consumer.
type lastFetched struct{ node atomic.Int32 }

// OnBrokerE2E is called after each response.
func (l *lastFetched) OnBrokerE2E(meta kgo.BrokerMetadata, key int16, answer kgo.BrokerE2E) {
	const fetch = 1
	if key == fetch && answer.Err() == nil {
		l.node.Store(meta.NodeID)
	}
}

// readsFromItsZone creates a topic and consumes a partition from a zone without its leader. It
// returns the leader, the broker with a replica in that zone, whether all partitions span three
// zones, and the broker that served the last record.
func (g *securedCluster) readsFromItsZone(t *testing.T) (leader, closest int32, spread bool, from int32) {
	t.Helper()
	const topic, partitions, copies = "orders", 8, 3
	admin := kadm.NewClient(g.client(t, reader))
	eventually(t, "a topic", func(ctx context.Context) error {
		_, err := admin.CreateTopic(ctx, partitions, copies, nil, topic)
		if errors.Is(err, kerr.TopicAlreadyExists) { // a retry after a lost response
			return nil
		}
		return err
	})
	var details kadm.PartitionDetails
	eventually(t, "all copies are in sync", func(ctx context.Context) error {
		topics, err := admin.ListTopics(ctx, topic)
		if err != nil {
			return err
		}
		details = topics[topic].Partitions
		for _, one := range details {
			if len(one.ISR) != copies {
				return fmt.Errorf("partition %d has %v in sync", one.Partition, one.ISR)
			}
		}
		if len(details) != partitions {
			return fmt.Errorf("there are %d partitions", len(details))
		}
		return nil
	})
	spread = true
	for _, one := range details {
		in := map[string]bool{}
		for _, replica := range one.Replicas {
			in[brokerZones[replica]] = true
		}
		spread = spread && len(in) == copies
	}
	read := details[0]
	leader = read.Leader
	for _, replica := range read.Replicas {
		if brokerZones[replica] != brokerZones[leader] {
			closest = replica
		}
	}
	return leader, closest, spread, g.reads(t, topic, read.Partition, brokerZones[closest])
}

// reads repeatedly produces to a partition and consumes from a zone. It returns the broker that
// served the last record.
func (g *securedCluster) reads(t *testing.T, topic string, partition int32, zone string) int32 {
	t.Helper()
	writer := g.client(t, reader, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	last := &lastFetched{}
	consumer := g.client(t, reader, kgo.Rack(zone), kgo.WithHooks(last),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{topic: {partition: kgo.NewOffset().AtStart()}}))
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	for range 5 {
		if err := writer.ProduceSync(ctx, &kgo.Record{Topic: topic, Partition: partition, Value: []byte("order")}).FirstErr(); err != nil {
			t.Fatal(err)
		}
		for read := 0; read == 0; {
			fetches := consumer.PollFetches(ctx)
			if err := ctx.Err(); err != nil {
				t.Fatal(err)
			}
			read = fetches.NumRecords()
		}
	}
	return last.node.Load()
}
