package e2e

// Proves: companions/external_access.go companions/gateway.go mutators/expose.go workload/external_listener.go

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// The domain and gateway port at which the brokers are exposed.
const (
	exposedDomain = "kafka.example.com"
	exposedPort   = 9094
)

// exposedBrokers are the pods of kafka-outside.yaml.
var exposedBrokers = []string{"kafka-0", "kafka-1"}

// After bootstrapping, a client connects to the advertised addresses, which a gateway alone does
// not change.
func TestClientsOutsideReachEachBrokerByItsName(t *testing.T) {
	claim := prove(t, companions, "An external client produces and consumes through an Istio gateway")
	claim.ran("Kafka " + kafkaNewest)
	claim.half(t, without, "bootstrapping works, but the brokers advertise in-cluster names: `kafka-0.kafka.….svc.cluster.local`", func(t *testing.T, namespace string) {
		v := visit(t, namespace, true)
		eventually(t, "the client is told names of the cluster", func(ctx context.Context) error {
			told, err := kadm.NewClient(v.client(t)).BrokerMetadata(ctx)
			if err != nil {
				return err
			}
			for _, broker := range told.Brokers {
				if !strings.HasSuffix(broker.Host, ".svc.cluster.local") {
					return fmt.Errorf("it is told %s", broker.Host)
				}
			}
			if len(told.Brokers) != len(exposedBrokers) {
				return fmt.Errorf("there are %d brokers", len(told.Brokers))
			}
			return nil
		})
		if _, err := kadm.NewClient(v.client(t)).DescribeAllLogDirs(t.Context(), nil); err == nil {
			t.Error("it reaches the brokers all the same")
		}
	})
	claim.half(t, with, "after `sluice inject` and `sluice companions`, it reaches each broker by its own hostname, over TLS to the broker",
		func(t *testing.T, namespace string) {
			v := visit(t, namespace, false)
			v.writesAndReads(t)
			for _, pod := range exposedBrokers {
				if name := pod + "." + exposedDomain; !slices.Contains(v.names(), name) {
					t.Errorf("%s was not connected to: %v", name, v.names())
				}
			}
		})
}

// externalClient is an external client that can resolve only the gateway's domain.
type externalClient struct {
	namespace string
	// trusts and shows are its CA and client certificates. Without them it uses plaintext.
	trusts *x509.CertPool
	shows  []tls.Certificate

	mutex   sync.Mutex
	dialled []string
}

// visit starts brokers, a gateway and an external client. With byHand the gateway routes to the
// existing listener; otherwise Sluice generates the routing.
func visit(t *testing.T, namespace string, byHand bool) *externalClient {
	t.Helper()
	authority, pairs := signed(t, exposedDomain)
	create(t, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "certificates"}, StringData: map[string]string{"ca.pem": authority, "pair.pem": pairs[exposedDomain]},
	})
	v := &externalClient{namespace: namespace}
	objects := render(t, namespace, "kafka-outside.yaml", map[string]any{
		"Version": kafkaNewest, "Address": fmt.Sprintf("%s:%d", exposedDomain, exposedPort), "Port": exposedPort, "ByHand": byHand,
	})
	if !byHand {
		pair, err := tls.X509KeyPair([]byte(pairs[exposedDomain]), []byte(pairs[exposedDomain]))
		if err != nil {
			t.Fatal(err)
		}
		v.trusts, v.shows = x509.NewCertPool(), []tls.Certificate{pair}
		v.trusts.AppendCertsFromPEM([]byte(authority))
		objects = withIdentity(t, namespace, objects)
		objects = append(objects, waysOutside(t, namespace, objects)...)
	}
	for _, object := range objects {
		create(t, object)
	}
	startClients(t, namespace, outsider)
	running(t, namespace, "gateway", proxy)
	for _, pod := range exposedBrokers {
		meshed(t, namespace, pod)
		waitForLog(t, namespace, pod, "kafka", kraftStarted)
	}
	return v
}

// waysOutside returns the objects that sluice companions generates for external access.
func waysOutside(t *testing.T, namespace string, objects []*unstructured.Unstructured) (ways []*unstructured.Unstructured) {
	t.Helper()
	inMesh := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Namespace"}}
	inMesh.SetName(namespace)
	inMesh.SetLabels(map[string]string{"istio-injection": "enabled"})
	list, err := json.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": listOf(append([]*unstructured.Unstructured{inMesh}, objects...))})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "kafka.json")
	if err := os.WriteFile(file, list, 0o600); err != nil {
		t.Fatal(err)
	}
	written, err := sluice(t.Context(), "companions", "-n", namespace, file)
	if err != nil {
		t.Fatal(err)
	}
	kinds := map[string]int{}
	for _, object := range decode(t, namespace, strings.NewReader(written)) {
		if strings.HasSuffix(object.GetName(), "-outside") {
			kinds[object.GetKind()]++
			ways = append(ways, object)
		}
	}
	if kinds["Service"] != 1+len(exposedBrokers) || kinds["Gateway"] != 1 || kinds["VirtualService"] != 1 || kinds["AuthorizationPolicy"] != 1 {
		t.Fatalf("got %v of\n%s", kinds, written)
	}
	return ways
}

func (v *externalClient) client(t *testing.T, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	c, err := kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(net.JoinHostPort(exposedDomain, strconv.Itoa(exposedPort))), kgo.Dialer(v.dial), kgo.RequestRetries(2), kgo.MetadataMinAge(200 * time.Millisecond),
	}, options...)...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func (v *externalClient) dial(ctx context.Context, _, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	v.mutex.Lock()
	v.dialled = append(v.dialled, host)
	v.mutex.Unlock()
	if host != exposedDomain && !strings.HasSuffix(host, "."+exposedDomain) {
		return nil, &net.DNSError{Err: "no such host", Name: host, IsNotFound: true}
	}
	connection, err := dial(v.namespace, outsider+"-client", "client", net.JoinHostPort("gateway", port))
	if err != nil || v.trusts == nil {
		return connection, err
	}
	secured := tls.Client(connection, &tls.Config{Certificates: v.shows, RootCAs: v.trusts, ServerName: host, MinVersion: tls.VersionTLS12})
	if err := secured.HandshakeContext(ctx); err != nil {
		return nil, errors.Join(err, connection.Close())
	}
	return secured, nil
}

// names returns the hostnames that the client has connected to.
func (v *externalClient) names() []string {
	v.mutex.Lock()
	defer v.mutex.Unlock()
	return slices.Clone(v.dialled)
}

// writesAndReads produces to every partition of a topic. Each broker leads some, so each must be
// reachable under its own hostname.
func (v *externalClient) writesAndReads(t *testing.T) {
	t.Helper()
	const topic, partitions = "orders", 4
	admin := kadm.NewClient(v.client(t))
	eventually(t, "the topic", func(ctx context.Context) error {
		created, err := admin.CreateTopic(ctx, partitions, 1, nil, topic)
		if errors.Is(created.Err, kerr.TopicAlreadyExists) {
			return nil
		}
		return errors.Join(err, created.Err)
	})
	eventually(t, "each broker leads a partition", func(ctx context.Context) error {
		told, err := admin.Metadata(ctx, topic)
		if err != nil {
			return err
		}
		leaders := map[int32]bool{}
		for _, partition := range told.Topics[topic].Partitions {
			leaders[partition.Leader] = true
		}
		for i := range exposedBrokers {
			if !leaders[int32(i)] {
				return fmt.Errorf("%v lead", leaders)
			}
		}
		return nil
	})
	producer := v.client(t, kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.DefaultProduceTopic(topic))
	for partition := range int32(partitions) {
		eventually(t, fmt.Sprintf("a record for partition %d", partition), func(ctx context.Context) error {
			return producer.ProduceSync(ctx, &kgo.Record{Partition: partition, Value: []byte("from outside")}).FirstErr()
		})
	}
	consumer, seen := v.client(t, kgo.ConsumeTopics(topic)), map[int32]bool{}
	eventually(t, "a record of each partition", func(ctx context.Context) error {
		polled, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		consumer.PollFetches(polled).EachRecord(func(record *kgo.Record) { seen[record.Partition] = true })
		if len(seen) < partitions {
			return fmt.Errorf("it has read of %v", seen)
		}
		return nil
	})
}
