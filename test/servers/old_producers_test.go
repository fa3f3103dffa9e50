package servers

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sluice-dev/sluice/access"
)

// The accounts that every old client also runs as.
const (
	unlistedAccount  = "legacy/unlisted"
	describerAccount = "legacy/describer"
	partitionAccount = "legacy/partition"
)

const (
	// guardedTopic has two partitions, and only partitionAccount can write to the second.
	guardedTopic = "guarded"
	conversions  = "dev.sluice.kafka:type=old-produce-requests,*"
)

// The codecs are in the order of their numbers in a record batch.
var oldCodecs, oldAcks = []string{"none", "gzip", "snappy", "lz4"}, []string{"0", "1", "all"}

// An oldProducerNode translates for every account but unlistedAccount.
type oldProducerNode struct {
	*meshNode
	admin *kadm.Client
	// translates is false for Kafka 3.9, which accepts old producers itself.
	translates bool
}

func TestOldProducers(t *testing.T) {
	releases, clients := KafkaReleases[len(KafkaReleases)-1:], oldClients[:1]
	if *long {
		releases, clients = pluginReleases, oldClients
	}
	for _, r := range releases {
		t.Run(r.Version, func(t *testing.T) {
			n := startOldProducerNode(t, r, clients)
			for _, c := range clients {
				t.Run(c.String(), func(t *testing.T) {
					t.Run("records arrive unchanged", func(t *testing.T) { n.writesUnchanged(t, c) })
					t.Run("ACLs apply", func(t *testing.T) { n.obeysACLs(t, c) })
				})
			}
			t.Run("conversions are counted", func(t *testing.T) { n.countsConversions(t, clients) })
			if n.translates {
				t.Run("a malformed request closes its connection", n.closesOnMalformedRequest)
			}
		})
	}
}

func startOldProducerNode(t *testing.T, r Release, clients []oldClient) *oldProducerNode {
	t.Helper()
	allow := func(account string, operation access.Operations, topic string) access.Binding {
		return access.Binding{Pattern: access.Pattern{Resource: access.Topic, Name: topic}, Principal: meshPrincipal(account), Host: "*", Operation: operation}
	}
	listed := []string{describerAccount, partitionAccount}
	acls := []access.Binding{
		allow(unlistedAccount, access.Write, guardedTopic), allow(describerAccount, access.Describe, guardedTopic), allow(partitionAccount, access.Write, guardedTopic+"#1"),
	}
	partitions := map[string]int{guardedTopic: 2}
	for _, c := range clients {
		listed, acls = append(listed, c.account()), append(acls, allow(c.account(), access.Write, c.String()))
		partitions[c.String()] = len(oldCodecs) * len(oldAcks)
	}
	n := &oldProducerNode{
		meshNode:   startMeshNode(t, r, "sluice.partition.acls=true\nsluice.old.producers="+strings.Join(listed, ",")+"\n", append(listed, unlistedAccount)),
		translates: !strings.HasPrefix(r.Version, "3."),
	}
	n.admin = kadm.NewClient(n.client(t, "admin"))
	t.Cleanup(n.admin.Close)
	for topic, count := range partitions {
		if _, err := n.admin.CreateTopic(t.Context(), int32(count), 1, nil, topic); err != nil {
			t.Fatal(err)
		}
	}
	slices.SortFunc(acls, access.Binding.Compare)
	n.enforce(t, acls)
	for topic := range partitions {
		n.endOffsets(t, topic) // waits for the leaders, because the old clients do not retry
	}
	return n
}

func (n *oldProducerNode) endOffsets(t *testing.T, topic string) (ends []int64) {
	t.Helper()
	eventually(t, "the end offsets of "+topic, func() error {
		listed, err := n.admin.ListEndOffsets(t.Context(), topic)
		ends = make([]int64, len(listed[topic]))
		if err = errors.Join(err, listed.Error()); err == nil {
			listed.Each(func(o kadm.ListedOffset) { ends[o.Partition] = o.Offset })
		}
		return err
	})
	return ends
}

// writesUnchanged writes one partition with each combination of codec and acks.
func (n *oldProducerNode) writesUnchanged(t *testing.T, c oldClient) {
	t.Helper()
	var batches []batch
	for _, acks := range oldAcks {
		for _, codec := range oldCodecs {
			batches = append(batches, batch{codec, acks, variedRecords(c.String(), int32(len(batches)))})
		}
	}
	results := c.produce(t, n.sidecars[c.account()], batches...)
	for i, result := range results {
		b, offset := batches[i/len(batches[0].records)], i%len(batches[0].records)
		if b.acks != "0" && result != strconv.Itoa(offset) {
			t.Fatalf("%s with acks=%s: record %d has the result %s", b.codec, b.acks, offset, result)
		}
	}
	for _, got := range n.consume(t, c.String(), len(results)) {
		b := batches[got.Partition]
		want := *b.records[got.Offset]
		if c.produceVersion < 2 {
			want.Timestamp = time.UnixMilli(-1) // that record format has none
		}
		if !sameBytes(got.Key, want.Key) || !sameBytes(got.Value, want.Value) || !got.Timestamp.Equal(want.Timestamp) || len(got.Headers) > 0 {
			t.Fatalf("%s with acks=%s: record %d is %.20q: %.20q at %v, want %.20q: %.20q at %v",
				b.codec, b.acks, got.Offset, got.Key, got.Value, got.Timestamp, want.Key, want.Value, want.Timestamp)
		}
		if codec := oldCodecs[got.Attrs.CompressionType()]; codec != b.codec {
			t.Fatalf("a record that was sent with %s is stored with %s", b.codec, codec)
		}
	}
}

// sameBytes tells null from empty.
func sameBytes(a, b []byte) bool { return bytes.Equal(a, b) && (a == nil) == (b == nil) }

func (n *oldProducerNode) consume(t *testing.T, topic string, count int) (records []*kgo.Record) {
	t.Helper()
	consumer := n.client(t, "admin", kgo.ConsumeTopics(topic))
	defer consumer.Close()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	for len(records) < count {
		fetches := consumer.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			t.Fatalf("after %d of %d records, with the end offsets %v: %v", len(records), count, n.endOffsets(t, topic), err)
		}
		records = append(records, fetches.Records()...)
	}
	return records
}

func (n *oldProducerNode) obeysACLs(t *testing.T, c oldClient) {
	t.Helper()
	to := func(partition int32) batch {
		return batch{"none", "1", []*kgo.Record{{Topic: guardedTopic, Partition: partition, Timestamp: time.Now(), Value: []byte("x")}}}
	}
	denied := func(result string) bool {
		// The Java client 0.8.2 is older than the error code.
		return strings.HasPrefix(result, "TopicAuthorization") || c.version == "0.8.2.2" && result == "UnknownServerException"
	}
	before := n.endOffsets(t, guardedTopic)
	if got := c.produce(t, n.sidecars[describerAccount], to(0)); !denied(got[0]) {
		t.Errorf("an account without a Write ACL got %s", got)
	}
	if got := c.produce(t, n.sidecars[partitionAccount], to(0), to(1)); !denied(got[0]) || got[1] != strconv.FormatInt(before[1], 10) {
		t.Errorf("an account with a grant on the second partition got %s", got)
	}
	if n.translates {
		if got := c.produce(t, n.sidecars[unlistedAccount], to(0)); got[0] != "NetworkException" && got[0] != "KafkaConnectionError" {
			t.Errorf("an account that is not listed got %s, want a closed connection", got)
		}
	}
	if after, want := n.endOffsets(t, guardedTopic), []int64{0, before[1] + 1}; !slices.Equal(after, want) {
		t.Errorf("the end offsets are %v, want %v", after, want)
	}
}

// counted returns the sum of the counters whose names have all these properties.
func counted(counters map[string]string, properties ...string) (sum int) {
	for name, value := range counters {
		_, list, _ := strings.Cut(name, ":")
		if !slices.ContainsFunc(properties, func(p string) bool { return !slices.Contains(strings.Split(list, ","), p) }) {
			count, _ := strconv.Atoi(value)
			sum += count
		}
	}
	return sum
}

func (n *oldProducerNode) countsConversions(t *testing.T, clients []oldClient) {
	t.Helper()
	counters := n.mbeans(t, conversions, "Count")
	// No client of this test sends v3 itself.
	arrived := counted(n.mbeans(t, "kafka.network:name=RequestsPerSec,request=Produce,version=3,*", "Count"))
	if all, converted := counted(counters), counted(counters, "outcome=converted"); all != arrived || converted != arrived || (arrived > 0) != n.translates {
		t.Errorf("the broker received %d converted requests, and the plugin counts %v", arrived, counters)
	}
	for _, c := range clients {
		own := counted(counters, "client-namespace=legacy", "client-account="+c.String())
		if (own > 0) != n.translates || own != counted(counters, "client-account="+c.String(), fmt.Sprint("version=", c.produceVersion)) {
			t.Errorf("%s sends v%d, and the plugin counts %v", c, c.produceVersion, counters)
		}
	}
}

func (n *oldProducerNode) closesOnMalformedRequest(t *testing.T) {
	// Both are Produce v2 with the correlation ID 7, no client ID, acks=1 and no timeout. They differ in
	// the number of topics that they claim, and have none.
	const head = "\x00\x00\x00\x14\x00\x00\x00\x02\x00\x00\x00\x07\xff\xff\x00\x01\x00\x00\x00\x00\x00\x00\x00"
	const empty, malformed = head + "\x00", head + "\x01"
	send := func(connection net.Conn, request string) (response string, err error) {
		buffer := make([]byte, 16)
		if _, err = io.WriteString(connection, request); err == nil {
			_, err = io.ReadFull(connection, buffer)
		}
		return string(buffer), err
	}
	var connections [2]net.Conn
	for i := range connections {
		connection, err := new(net.Dialer).DialContext(t.Context(), "tcp", n.sidecars[describerAccount])
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = connection.Close() })
		_ = connection.SetDeadline(time.Now().Add(patience))
		connections[i] = connection
	}
	if response, err := send(connections[0], malformed); !errors.Is(err, io.EOF) {
		t.Errorf("the malformed request got %q, %v", response, err)
	}
	if response, err := send(connections[1], empty); err != nil || !strings.HasPrefix(response, "\x00\x00\x00\x0c\x00\x00\x00\x07") {
		t.Errorf("the account's other connection got %q, %v", response, err)
	}
	if line := "Closed a connection of old producer " + describerAccount + ": "; !strings.Contains(n.process.said(t), line) {
		t.Errorf("the broker does not log %q", line)
	}
	if counters := n.mbeans(t, conversions, "Count"); counted(counters, "outcome=rejected", "client-account=describer") != 1 {
		t.Errorf("the plugin counts %v", counters)
	}
}
