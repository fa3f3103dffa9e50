package e2e

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

const (
	saslUser     = "shop"
	saslPassword = "not-a-secret"
	// trafficTopic has one partition on each broker.
	trafficTopic = "traffic"
	// dropTimeout is how long a request may go unanswered before its packets count as dropped.
	dropTimeout = 3 * time.Second
)

// A trafficClient is a kind of client pod.
type trafficClient struct {
	namespace string // the default is appsNamespace
	sidecar   bool
	// annotations and spec are YAML for the pod. $NODE is the node's IP.
	annotations, spec string
	// protocol and mechanism are the client's security.protocol and sasl.mechanism.
	protocol, mechanism string
}

const (
	meshedClient = "meshed"
	// outsideClient stands for a client outside the cluster: it has no sidecar, and uses node ports.
	outsideClient = "outside"
)

// externalNames makes the names that the listeners EXTERNAL and ROUTED advertise resolve to the node.
const externalNames = `hostAliases: [{ip: $NODE, hostnames: [kafka-0.brokers.example.com, kafka-1.brokers.example.com, gateway.brokers.example.com]}]`

var trafficClients = map[string]trafficClient{
	meshedClient:  {sidecar: true},
	outsideClient: {spec: externalNames},
	"plain":       {},
	"neighbor":    {namespace: kafkaNamespace, sidecar: true},

	"node-dns":         {spec: "dnsPolicy: Default"},
	"host-network":     {spec: "hostNetwork: true"},
	"host-cluster-dns": {spec: "hostNetwork: true\n      dnsPolicy: ClusterFirstWithHostNet"},
	"searching":        {spec: "dnsConfig: {searches: [" + kafkaDomain + "]}"},
	"aliased":          {sidecar: true, spec: externalNames},
	"misdirected":      {spec: "hostAliases: [{ip: 127.0.0.1, hostnames: [bootstrap." + kafkaDomain + "]}]"},

	"proxy-uid":       {sidecar: true, spec: "securityContext: {runAsUser: 1337}"},
	"excluded-port":   {sidecar: true, annotations: `traffic.sidecar.istio.io/excludeOutboundPorts: "9100"`},
	"excluded-range":  {sidecar: true, annotations: `traffic.sidecar.istio.io/excludeOutboundIPRanges: 203.0.113.0/24`},
	"excluded-all":    {sidecar: true, annotations: `traffic.sidecar.istio.io/includeOutboundIPRanges: ""`},
	"included-ranges": {sidecar: true, annotations: `traffic.sidecar.istio.io/includeOutboundIPRanges: "10.0.0.0/8,172.16.0.0/12,192.168.0.0/16"`},

	"ssl":             {sidecar: true, protocol: "SSL"},
	"sasl-plain":      {protocol: "SASL_PLAINTEXT", mechanism: "PLAIN"},
	"sasl-scram":      {protocol: "SASL_PLAINTEXT", mechanism: "SCRAM-SHA-512"},
	"sasl-ssl-scram":  {protocol: "SASL_SSL", mechanism: "SCRAM-SHA-512"},
	"sasl-ssl-sha256": {protocol: "SASL_SSL", mechanism: "SCRAM-SHA-256"},
}

func renderClient(t *testing.T, name string) []*unstructured.Unstructured {
	t.Helper()
	c, ok := trafficClients[name]
	if !ok {
		t.Fatalf("trafficClients has no %q", name)
	}
	return render(t, cmp.Or(c.namespace, appsNamespace), "traffic-client.yaml", map[string]any{
		"Name": name, "Version": kafkaNewest, "Sidecar": c.sidecar, "Annotations": c.annotations, "Spec": strings.ReplaceAll(c.spec, "$NODE", nodeAddress(t)),
		"Bootstrap": bootstrapAddress, "Protocol": cmp.Or(c.protocol, "PLAINTEXT"), "Mechanism": c.mechanism,
	})
}

func nodeAddress(t *testing.T) string {
	t.Helper()
	var all corev1.NodeList
	if err := testCluster.List(t.Context(), &all); err != nil {
		t.Fatal(err)
	}
	for i := range all.Items {
		for _, address := range all.Items[i].Status.Addresses {
			if address.Type == corev1.NodeInternalIP {
				return address.Address
			}
		}
	}
	t.Fatal("no node has an internal IP")
	return ""
}

// kafkaClient returns a client with the config that a pod states, which resolves names and connects in that pod.
func (b *testbed) kafkaClient(from, bootstrap string) (*kgo.Client, error) {
	stated, pod := trafficClients[from], b.pods[from][0]
	options := []kgo.Opt{kgo.SeedBrokers(bootstrap), kgo.RequestRetries(0), kgo.Dialer(func(ctx context.Context, _, address string) (net.Conn, error) {
		connection, err := dial(pod.Namespace, pod.Name, "client", address)
		if err != nil || !strings.HasSuffix(stated.protocol, "SSL") {
			return connection, err
		}
		// Certificates are in no manifest, so the scenarios leave host name verification out.
		secured := tls.Client(connection, &tls.Config{RootCAs: b.authority, ServerName: kafkaDomain})
		if err := secured.HandshakeContext(ctx); err != nil {
			return nil, errors.Join(err, connection.Close())
		}
		return secured, nil
	})}
	switch account := (scram.Auth{User: saslUser, Pass: saslPassword}); stated.mechanism {
	case "PLAIN":
		options = append(options, kgo.SASL(plain.Auth{User: saslUser, Pass: saslPassword}.AsMechanism()))
	case "SCRAM-SHA-256":
		options = append(options, kgo.SASL(account.AsSha256Mechanism()))
	case "SCRAM-SHA-512":
		options = append(options, kgo.SASL(account.AsSha512Mechanism()))
	}
	return kgo.NewClient(options...)
}

// prepare creates the topic and the SCRAM user once all brokers of a cluster have registered.
func (b *testbed) prepare(t *testing.T, cluster string) {
	t.Helper()
	port, count := 9092, replicasOf(cluster)
	if cluster == mainCluster {
		port = clientsPort
	}
	for _, pod := range b.pods[cluster] {
		waitForLog(t, pod.Namespace, pod.Name, "kafka", kraftStarted)
	}
	address := fmt.Sprintf("%s.%s:%d", cluster, kafkaDomain, port)
	eventually(t, "the topic is on every broker of "+cluster, func(ctx context.Context) error {
		c, err := b.kafkaClient(meshedClient, address)
		if err != nil {
			return err
		}
		defer c.Close()
		admin := kadm.NewClient(c)
		if metadata, err := admin.BrokerMetadata(ctx); err != nil || len(metadata.Brokers) < count {
			return errors.Join(err, errors.New("not all brokers have registered"))
		}
		if _, err := admin.CreateTopic(ctx, int32(count), 1, nil, trafficTopic); err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
			return err
		}
		user := kadm.UpsertSCRAM{User: saslUser, Password: saslPassword, Mechanism: kadm.ScramSha512, Iterations: 4096}
		if _, err := admin.AlterUserSCRAMs(ctx, nil, []kadm.UpsertSCRAM{user}); err != nil {
			return err
		}
		return b.visit(ctx, scenario{from: meshedClient, to: address, cluster: cluster}).err
	})
}

// An experience is the outcome of one attempt, with the client's error.
type experience struct {
	outcome outcome
	err     error
}

func (e experience) String() string {
	if e.err == nil {
		return string(e.outcome)
	}
	return fmt.Sprintf("%s: %v", e.outcome, e.err)
}

// confirm waits until the client has the scenario's outcome. It takes more than one attempt if a DNS
// cache is stale, or if a Service picks the right broker by chance.
func (b *testbed) confirm(t *testing.T, s scenario) (seen experience) {
	t.Helper()
	var last string
	soon(t, "the client "+string(s.want), func(ctx context.Context) error {
		if seen = b.visit(ctx, s); seen.outcome == s.want {
			return nil
		}
		if seen.String() != last {
			last = seen.String()
			t.Logf("for now, the client %s", last)
		}
		return fmt.Errorf("it %s", seen)
	})
	t.Logf("the client %s", seen)
	return seen
}

// visit bootstraps a new client, and sends each broker a request that only that broker can answer.
func (b *testbed) visit(ctx context.Context, s scenario) experience {
	c, err := b.kafkaClient(s.from, s.to)
	if err != nil {
		return experience{bootstrapFails, err}
	}
	defer c.Close()
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{{Topic: new(trafficTopic)}}
	response, err := send(ctx, c, request)
	if err != nil {
		return failure(err, bootstrapFails, bootstrapDropped)
	}
	metadata, _ := response.(*kmsg.MetadataResponse)
	reached := map[int32]bool{}
	for _, partition := range metadata.Topics[0].Partitions {
		if err := askLeader(ctx, c.Broker(int(partition.Leader)), partition.Partition); err != nil {
			return failure(fmt.Errorf("broker %d: %w", partition.Leader, err), brokerFails, brokerDropped)
		}
		reached[partition.Leader] = true
	}
	if len(reached) != replicasOf(s.cluster) {
		return experience{"finds a broker without a partition", fmt.Errorf("the leaders are %v", reached)}
	}
	return experience{outcome: reachesAll}
}

// askLeader asks for a partition's offset, which any other broker answers with NOT_LEADER_OR_FOLLOWER.
func askLeader(ctx context.Context, leader *kgo.Broker, partition int32) error {
	asked := kmsg.NewListOffsetsRequestTopicPartition()
	asked.Partition, asked.Timestamp = partition, -1
	request := kmsg.NewPtrListOffsetsRequest()
	request.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: trafficTopic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{asked}}}
	response, err := send(ctx, leader, request)
	if err != nil {
		return err
	}
	offsets, _ := response.(*kmsg.ListOffsetsResponse)
	return kerr.ErrorForCode(offsets.Topics[0].Partitions[0].ErrorCode)
}

func send(ctx context.Context, to kmsg.Requestor, request kmsg.Request) (kmsg.Response, error) {
	ctx, cancel := context.WithTimeout(ctx, dropTimeout)
	defer cancel()
	return to.Request(ctx, request)
}

func failure(err error, failed, dropped outcome) experience {
	if errors.Is(err, context.DeadlineExceeded) {
		return experience{dropped, err}
	}
	return experience{failed, err}
}
