package e2e

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"flag"
	"fmt"
	"net/url"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	rbacv1 "k8s.io/api/rbac/v1"
)

var provesOldProducers = flag.Bool("old-producers", false, "enables TestOldProducersAndPartitionACLs, which must run alone and on make cluster")

// oldProducerImages has the image of each service account in the namespace shop.
var oldProducerImages = map[string]string{
	"gateway": "sluice-test/kafka-clients:0.10.2.2", "appliance": "sluice-test/kafka-python:2.0.2", "unlisted": "sluice-test/kafka-python:2.0.2",
}

// An oldProducer runs one of the programs in test/servers/testdata, which describe their input.
type oldProducer struct {
	account, command string
	produceVersion   int
}

const (
	oldJava   = "java -XX:TieredStopAtLevel=1 -cp /opt/kafka/libs/* /tmp/OldProducer.java bootstrap.kafka:9092"
	oldPython = "python3 /tmp/old_producer.py bootstrap.kafka:9092 "
)

var oldProducers = []oldProducer{
	{"gateway", oldJava, 2}, {"appliance", oldPython + "0.10", 2}, {"appliance", oldPython + "0.9", 1}, {"appliance", oldPython + "0.8.2", 0},
}

func (p oldProducer) topic() string { return fmt.Sprintf("%s-v%d", p.account, p.produceVersion) }

// featureSteps run in this order on one cluster. Each returns its outcome, which goes into the proof.
var featureSteps = []struct {
	name string
	run  func(*rolesExample, *testing.T) string
}{
	{"Write with the Java client 0.10.2.2, and with kafka-python 2.0.2 pinned to 0.8.2, 0.9 and 0.10", (*rolesExample).writeWithOldProducers},
	{"Read the brokers' MBeans", (*rolesExample).countConversions},
	{"Write without permission, or from an account that is not listed", (*rolesExample).rejectOldProducers},
	{"Bind a Role for `ledger#1` to a current client", (*rolesExample).grantPartition},
	{"Bind a Role for `ledger#2` to an old producer", (*rolesExample).grantPartitionToOldProducer},
}

func TestOldProducersAndPartitionACLs(t *testing.T) {
	if !*provesOldProducers {
		t.Skip("run it with make e2e-old-producers")
	}
	e := startRoles(t, "--set", "settings.identity.oldProducers=[shop/gateway,shop/appliance]", "--set", "settings.identity.partitionACLs=true")
	e.startOldProducers(t)
	var rows []string
	for _, step := range featureSteps {
		t.Run(step.name, func(t *testing.T) {
			rows = append(rows, fmt.Sprintf("| %s | %s |\n", step.name, step.run(e, t)))
			e.serving(t)
		})
	}
	if t.Failed() || *proofFile == "" || len(rows) < len(featureSteps) {
		return
	}
	versions, err := versionsOfCluster(t.Context())
	if err == nil {
		err = writeSection(oldProducersHeading, fmt.Sprintf(oldProducersSection, versions, kafkaNewest, strings.Join(rows, "")))
	}
	if err != nil {
		t.Fatal(err)
	}
}

const oldProducersHeading = "\n## Old producers and partition ACLs\n"

const oldProducersSection = oldProducersHeading + `
` + "`make e2e-old-producers`" + ` writes this section when [TestOldProducersAndPartitionACLs](../test/e2e/old_producers_test.go) passes. It ran with
%s.

The test ran [the tutorial](../docs/tutorial.md) with ` + "`identity.oldProducers` and `identity.partitionACLs`" + ` set, so the webhook configured its three brokers of Kafka %s.
Each client had its own pod, sidecar and service account. Throughout, a current client produced under its Role, and one without a Role never wrote to that topic.

| step | outcome |
|---|---|
%s
` + "`make test-old-producers`" + ` runs [more clients against more Kafka releases](../test/servers/old_producers_test.go), with a stand-in for the sidecars.
`

func uploadProgram(t *testing.T, namespace, pod, container, name string) {
	t.Helper()
	text, err := os.ReadFile(path.Join("../servers/testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	upload(t, namespace, pod, container, "/tmp/"+name, text)
}

// bindRole binds a Role for topics to an account in shop, and waits until all brokers have its ACLs.
func (e *rolesExample) bindRole(t *testing.T, name, account string, verbs []string, topics ...string) {
	t.Helper()
	role, binding := kafkaRole("kafka", name, rbacv1.Subject{Kind: "ServiceAccount", Namespace: "shop", Name: account}, verbs[0], topics...)
	role.Rules[0].Verbs = verbs
	create(t, role)
	create(t, binding)
	prints(t, "kubectl events -n kafka --for rolebinding/"+name, "Applied")
	admin := e.client(t, nodes)
	defer admin.Close()
	for broker := range e.pods {
		eventually(t, fmt.Sprintf("broker %d has the ACLs of %s", broker, name), func(ctx context.Context) error {
			request := kmsg.NewPtrDescribeACLsRequest()
			request.ResourceType, request.ResourcePatternType = kmsg.ACLResourceTypeTopic, kmsg.ACLResourcePatternTypeLiteral
			request.Operation, request.PermissionType, request.Principal = kmsg.ACLOperationAny, kmsg.ACLPermissionTypeAllow, new(shopPrincipal(account))
			response, err := request.RequestWith(ctx, admin.Broker(broker))
			if err != nil {
				return err
			}
			for _, topic := range topics {
				if !slices.ContainsFunc(response.Resources, func(r kmsg.DescribeACLsResponseResource) bool {
					return r.ResourceName == topic && len(r.ACLs) >= len(verbs)
				}) {
					return fmt.Errorf("it lacks those for %s", topic)
				}
			}
			return nil
		})
	}
}

func shopPrincipal(account string) string { return "User:spiffe://cluster.local/ns/shop/sa/" + account }

func (e *rolesExample) startOldProducers(t *testing.T) {
	t.Helper()
	apply(t, "shop", "old-producers.yaml", map[string]any{"Images": oldProducerImages})
	topics := map[string][]string{"unlisted": {"manual"}}
	for _, p := range oldProducers {
		topics[p.account] = append(topics[p.account], p.topic())
		if _, err := e.admin.CreateTopic(t.Context(), int32(len(oldCodecs)*len(oldAcks)), 3, nil, p.topic()); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := e.admin.CreateTopic(t.Context(), 3, 3, nil, "ledger"); err != nil {
		t.Fatal(err)
	}
	for account := range oldProducerImages {
		e.bindRole(t, account, account, []string{"write"}, topics[account]...)
		meshed(t, "shop", account)
		running(t, "shop", account, "client")
		uploadProgram(t, "shop", account, "client", "OldProducer.java")
		uploadProgram(t, "shop", account, "client", "old_producer.py")
	}
	succeeds(t, "kubectl exec -n shop appliance -c client -- python3 -c 'import kafka; print(kafka.__version__)'", "2.0.2")
}

var oldCodecs, oldAcks = []string{"none", "gzip", "snappy", "lz4"}, []string{"0", "1", "all"}

// produce writes each partition's records with the next combination of codec and acks, from a
// given one on. It returns each record's offset or error.
func (p oldProducer) produce(t *testing.T, firstCombination int, partitions ...[]*kgo.Record) []string {
	t.Helper()
	encode := func(value []byte) string {
		if value == nil {
			return "-"
		}
		return "=" + base64.StdEncoding.EncodeToString(value)
	}
	var input bytes.Buffer
	for i, records := range partitions {
		combination := firstCombination + i
		fmt.Fprintln(&input, "producer", oldCodecs[combination%len(oldCodecs)], oldAcks[combination/len(oldCodecs)])
		for _, r := range records {
			fmt.Fprintln(&input, r.Topic, r.Partition, r.Timestamp.UnixMilli(), encode(r.Key), encode(r.Value))
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	out, err := runWithInput(ctx, "shop", p.account, "client", &input, strings.Fields(p.command)...)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Fields(out)
}

// attempt writes one record to each of some partitions, with acks.
func (p oldProducer) attempt(t *testing.T, topic string, partitions ...int32) string {
	t.Helper()
	var batches [][]*kgo.Record
	for _, partition := range partitions {
		batches = append(batches, []*kgo.Record{{Topic: topic, Partition: partition, Timestamp: time.Now(), Value: []byte("x")}})
	}
	return strings.Join(p.produce(t, len(oldCodecs), batches...), " ")
}

func (e *rolesExample) writeWithOldProducers(t *testing.T) string {
	t.Helper()
	total := 0
	for _, p := range oldProducers {
		partitions := make([][]*kgo.Record, len(oldCodecs)*len(oldAcks))
		for i := range partitions {
			noise := make([]byte, 300_000)
			rand.Read(noise)
			for j, r := range []*kgo.Record{{Value: noise[:9]}, {Key: noise[:9]}, {Key: []byte{}, Value: []byte{}}, {Key: noise[:200], Value: noise}, {Value: []byte("last")}} {
				r.Topic, r.Partition, r.Timestamp = p.topic(), int32(i), time.UnixMilli(time.Now().UnixMilli()-int64(j)*1000)
				partitions[i] = append(partitions[i], r)
			}
		}
		results := p.produce(t, 0, partitions...)
		if slices.ContainsFunc(results, func(result string) bool { _, err := strconv.Atoi(result); return err != nil }) {
			t.Fatalf("%s: %q", p.command, results)
		}
		total += e.readUnchanged(t, p, partitions)
	}
	return fmt.Sprintf("franz-go reads all %d records back unchanged: uncompressed, gzip, snappy and lz4, each with acks 0, 1 and all; null, empty and binary keys and values of up to 300 KB; and the timestamps of Produce v2", total)
}

func (e *rolesExample) readUnchanged(t *testing.T, p oldProducer, partitions [][]*kgo.Record) (count int) {
	t.Helper()
	same := func(a, b []byte) bool { return bytes.Equal(a, b) && (a == nil) == (b == nil) }
	consumer := e.client(t, nodes, kgo.ConsumeTopics(p.topic()))
	defer consumer.Close()
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	for count < len(partitions)*len(partitions[0]) {
		fetches := consumer.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			t.Fatalf("%s, after %d records: %v", p.topic(), count, err)
		}
		for _, got := range fetches.Records() {
			want := partitions[got.Partition][got.Offset]
			if count++; !same(got.Key, want.Key) || !same(got.Value, want.Value) || p.produceVersion == 2 && !got.Timestamp.Equal(want.Timestamp) {
				t.Errorf("%s: record %d of partition %d has changed", p.topic(), got.Offset, got.Partition)
			}
		}
	}
	return count
}

func (e *rolesExample) countConversions(t *testing.T) string {
	t.Helper()
	var want []string
	for _, p := range oldProducers {
		want = append(want, fmt.Sprintf("dev.sluice.kafka:client-account=%s,client-namespace=shop,outcome=converted,type=old-produce-requests,user=%s,version=%d",
			p.account, url.QueryEscape(strings.TrimPrefix(shopPrincipal(p.account), "User:")), p.produceVersion))
	}
	slices.Sort(want)
	for _, pod := range e.pods {
		uploadProgram(t, "kafka", pod, "kafka", "MBeans.java")
		out := succeeds(t, "kubectl exec -n kafka "+pod+` -c kafka -- sh -c 'java -Xmx64m /tmp/MBeans.java $(pgrep -o java) "dev.sluice.kafka:type=old-produce-requests,*" Count'`)
		var got []string
		for line := range strings.Lines(out) {
			if name, count, _ := strings.Cut(strings.TrimSpace(line), "\t"); count != "0" {
				got = append(got, name)
			}
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("%s counts %q, want %q", pod, got, want)
		}
	}
	return "each broker counts conversions under the producers' SPIFFE IDs and Produce versions, and under no other"
}

func (e *rolesExample) rejectOldProducers(t *testing.T) string {
	t.Helper()
	// The broker would already deny Metadata for a topic on which the account has no ACL.
	e.bindRole(t, "describe", "gateway", []string{"describe"}, "manual")
	if got := oldProducers[0].attempt(t, "manual", 0); got != "TopicAuthorizationException" {
		t.Errorf("without permission: %s", got)
	}
	if got := (oldProducer{account: "unlisted", command: oldPython + "0.10"}).attempt(t, "manual", 0); got != "KafkaConnectionError" {
		t.Errorf("from an account that is not listed: %s", got)
	}
	e.hasEndOffsets(t, "manual", 0, 0, 0)
	return "the first gets `TopicAuthorizationException`, and the second, which has a Role, a closed connection; neither writes a record"
}

func (e *rolesExample) hasEndOffsets(t *testing.T, topic string, want ...int64) {
	t.Helper()
	eventually(t, fmt.Sprintf("%s ends at %v", topic, want), func(ctx context.Context) error {
		listed, err := e.admin.ListEndOffsets(ctx, topic)
		for partition, offset := range want {
			if got, _ := listed.Lookup(topic, int32(partition)); got.Offset != offset {
				err = errors.Join(err, fmt.Errorf("partition %d ends at %d", partition, got.Offset))
			}
		}
		return errors.Join(err, listed.Error())
	})
}

func (e *rolesExample) grantPartition(t *testing.T) string {
	t.Helper()
	e.bindRole(t, "ledger-1", "reports", []string{"read", "write"}, "ledger#1")
	write := func(account string, partition int32, value string) error {
		c := e.client(t, account, kgo.RecordPartitioner(kgo.ManualPartitioner()))
		defer c.Close()
		return c.ProduceSync(t.Context(), &kgo.Record{Topic: "ledger", Partition: partition, Value: []byte(value)}).FirstErr()
	}
	reader := func(partition int32) *kgo.Client {
		return e.client(t, bob, kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{"ledger": {partition: kgo.NewOffset().At(0)}}))
	}
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	// Each record needs another fetch, which a fetch session would make incremental.
	own := reader(1)
	for _, value := range []string{"one", "two", "three"} {
		if err := write(bob, 1, value); err != nil {
			t.Fatal(err)
		}
		if fetches := own.PollFetches(ctx); fetches.Err() != nil || string(fetches.Records()[0].Value) != value {
			t.Fatalf("reading %q: %v", value, fetches.Err())
		}
	}
	if err := write(nodes, 0, "hidden"); err != nil {
		t.Fatal(err)
	}
	for _, err := range []error{write(bob, 0, "x"), write(bob, 2, "x"), read(ctx, reader(0))} {
		if !errors.Is(err, kerr.TopicAuthorizationFailed) {
			t.Errorf("on another partition: %v", err)
		}
	}
	e.hasEndOffsets(t, "ledger", 1, 3, 0)
	const consume = "kubectl exec -n shop deploy/reports -c client -- kafka-console-consumer.sh --bootstrap-server bootstrap.kafka:9092 --topic ledger " +
		"--command-property max.partition.fetch.bytes=1 --offset earliest --timeout-ms 120000 "
	succeeds(t, consume+"--partition 1 --max-messages 3", "one\ntwo\nthree\n")
	if out := succeeds(t, consume+"--partition 0 --max-messages 1 || true", "TopicAuthorizationException"); strings.Contains(out, "hidden") {
		t.Error("the Java consumer read another partition")
	}
	return "franz-go writes that partition, and franz-go and the Java consumer read it over several fetches; they are denied on the others"
}

func (e *rolesExample) grantPartitionToOldProducer(t *testing.T) string {
	t.Helper()
	e.bindRole(t, "ledger-2", "gateway", []string{"write"}, "ledger#2")
	if got := oldProducers[0].attempt(t, "ledger", 0, 1, 2); got != strings.Repeat("TopicAuthorizationException ", 2)+"0" {
		t.Errorf("writing to each partition: %s", got)
	}
	e.hasEndOffsets(t, "ledger", 1, 3, 1)
	return "it writes that partition, and is denied on the others"
}
