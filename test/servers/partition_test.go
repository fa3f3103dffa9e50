package servers

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/identity"
)

var partitionRounds = flag.Int("partition-rounds", 0, "test partition ACLs on every Kafka release, with this many sets of ACLs; -seed selects them")

const (
	superUser tenant = "admin"
	// seededRecords is the number of records that each partition starts with.
	seededRecords    = 3
	requestsPerRound = 400
)

// A partitionProof sends random requests under random ACLs, and keeps track of every record.
type partitionProof struct {
	t *testing.T
	*rand.Rand
	grantRules
	node        *meshNode
	round       int
	connections map[tenant]rawConnection
	sessions    map[tenant][]*fetchSession
	running     map[string]*kgo.Client
	versions    map[kmsg.Key]kmsg.ApiVersionsResponseApiKey
	sent        map[kmsg.Key]int
	ids         map[string][16]byte
	deletedIDs  map[string][][16]byte
	// legitimate has the records whose sender was entitled to write them, and acknowledged those that
	// must still exist.
	legitimate, acknowledged map[string]bool
	serial                   int
	// counts has the number of cases of each kind, so that the test cannot pass without them.
	counts map[string]int
}

// No client reads or writes a record of a partition that it is not entitled to, all that grants allow
// works, and can-i agrees. A stand-in writes the sidecar's PROXY header.
func TestPartitionACLs(t *testing.T) {
	if *partitionRounds == 0 {
		provePartitions(t, KafkaReleases[1], grantRules{on: true}, cycle)
		return
	}
	for _, r := range pluginReleases {
		t.Run(r.Version, func(t *testing.T) {
			t.Run("on", func(t *testing.T) { provePartitions(t, r, grantRules{on: true}, max(*partitionRounds, 2*cycle)) })
			t.Run("open", func(t *testing.T) {
				provePartitions(t, r, grantRules{on: true, open: true}, max(*partitionRounds/2, 2*cycle))
			})
			t.Run("off", func(t *testing.T) { provePartitions(t, r, grantRules{}, cycle) })
		})
	}
}

func provePartitions(t *testing.T, r Release, rules grantRules, rounds int) {
	t.Helper()
	p := startProof(t, r, rules)
	java := p.startJava()
	for _, topic := range partitionedTopics {
		p.createTopic(topic)
	}
	requests := []func(tenant){
		p.produce, p.produce, p.produce, p.produce, p.produce, p.fetch, p.fetch, p.fetch, p.fetch, p.fetch, p.fetch, p.openSession, p.continueSession, p.continueSession, p.continueSession,
		p.listOffsets, p.listOffsets, p.commitOffsets, p.commitOffsets, p.transact, p.transact, p.produceWithoutAcks, p.deleteRecords,
		p.commitInTransaction, p.fetchOffsets, p.fetchOffsets, p.askForLeaderEpoch,
	}
	for p.round = range rounds {
		p.acls = aclsOfRound(p.Rand, p.round, p.acls)
		p.node.enforce(t, p.acls)
		if p.round%cycle == 2 {
			p.recreateTopic(anyOf(p.Rand, partitionedTopics))
		}
		p.compareCanI()
		for range requestsPerRound {
			anyOf(p.Rand, requests)(anyOf(p.Rand, tenants))
		}
		for _, verb := range []string{"produce", "transact", "consume"} {
			for _, granted := range []bool{true, true, false, false} {
				p.runClient("Java", java, verb, granted)
				p.runClient("franz-go", p.franz, verb, granted)
			}
		}
	}
	for _, topic := range partitionedTopics {
		p.readBack(topic)
	}
	p.narrowWhileConsuming("Java", java)
	p.narrowWhileConsuming("franz-go", p.franz)
	p.askBroker()
	p.checkCoverage(rounds)
}

func startProof(t *testing.T, r Release, rules grantRules) *partitionProof {
	t.Helper()
	properties := fmt.Sprintf("allow.everyone.if.no.acl.found=%t\n%s=true\n", rules.open, identity.LearnProperty)
	if rules.on {
		properties += identity.PartitionACLsProperty + "=true\n"
	}
	p := &partitionProof{
		t: t, Rand: rand.New(rand.NewPCG(*seed, 0)), grantRules: rules, node: startMeshNode(t, r, properties, []string{string(tenants[0]), string(tenants[1])}, string(saslTenant)),
		connections: map[tenant]rawConnection{}, sessions: map[tenant][]*fetchSession{}, versions: map[kmsg.Key]kmsg.ApiVersionsResponseApiKey{}, sent: map[kmsg.Key]int{},
		running: map[string]*kgo.Client{}, ids: map[string][16]byte{}, deletedIDs: map[string][][16]byte{}, legitimate: map[string]bool{}, acknowledged: map[string]bool{}, counts: map[string]int{},
	}
	for _, who := range append(slices.Clone(tenants), superUser) {
		p.connections[who] = p.node.dialAs(t, who)
	}
	for _, api := range exchange[*kmsg.ApiVersionsResponse](t, p.connections[superUser], &kmsg.ApiVersionsRequest{}).ApiKeys {
		switch key := kmsg.Key(api.ApiKey); {
		case key == kmsg.Produce && !strings.HasPrefix(r.Version, "3."):
			api.MinVersion = 3 // Kafka 4 lists the older ones, but rejects them
		case key == kmsg.OffsetCommit, key == kmsg.OffsetFetch:
			api.MinVersion = max(api.MinVersion, 1) // version 0 uses ZooKeeper
		}
		p.versions[kmsg.Key(api.ApiKey)] = api
	}
	for _, key := range versionedRequests {
		if newest := p.versions[key].MaxVersion; newest > key.Request().MaxVersion() {
			t.Fatalf("kmsg cannot encode %s v%d; update it", key.Name(), newest)
		}
	}
	// The first lookup of a coordinator creates its internal topic.
	for kind := range int8(2) {
		eventually(t, "a coordinator", func() error {
			request := &kmsg.FindCoordinatorRequest{Version: 1, CoordinatorKey: "raw", CoordinatorType: kind}
			return kerr.ErrorForCode(exchange[*kmsg.FindCoordinatorResponse](t, p.connections[superUser], request).ErrorCode)
		})
	}
	return p
}

// versionedRequests are sent at every version that the broker supports.
var versionedRequests = []kmsg.Key{kmsg.Produce, kmsg.Fetch, kmsg.ListOffsets, kmsg.OffsetCommit, kmsg.TxnOffsetCommit, kmsg.OffsetFetch, kmsg.OffsetForLeaderEpoch}

func (p *partitionProof) failf(format string, arguments ...any) {
	p.t.Helper()
	p.t.Fatalf("seed %d, round %d: %s\n%s", *seed, p.round, fmt.Sprintf(format, arguments...), access.WriteList(p.acls))
}

func (p *partitionProof) newName() string {
	p.serial++
	return "n" + strconv.Itoa(p.serial)
}

// recordValue matches the value of a record, which names its partition. No record is compressed, so
// it can be found in a whole response.
var recordValue = regexp.MustCompile(`<(\w+)/(\d+)/n\d+>`)

func (p *partitionProof) newRecord(who tenant, partition access.Partition) string {
	value := fmt.Sprintf("<%s/%d/%s>", partition.Topic, partition.Number, p.newName())
	p.legitimate[value] = who == superUser || p.entitled(who, access.Write, partition)
	return value
}

func partitionOfRecord(match []string) access.Partition {
	number, _ := strconv.Atoi(match[2])
	return access.Partition{Topic: match[1], Number: int32(number)}
}

// received checks that a client may read every record in some data.
func (p *partitionProof) received(who tenant, data string) {
	for _, match := range recordValue.FindAllStringSubmatch(data, -1) {
		if !p.entitled(who, access.Read, partitionOfRecord(match)) {
			p.failf("%s read the record %s", who, match[0])
		}
		p.counts["records read"]++
	}
}

// createTopic creates a topic with records in every partition, also in those that no request names.
func (p *partitionProof) createTopic(topic string) {
	admin := p.node.client(p.t, string(superUser))
	defer admin.Close()
	eventually(p.t, "creating "+topic, func() error {
		created, err := kadm.NewClient(admin).CreateTopic(p.t.Context(), partitionsPerTopic, 1, nil, topic)
		p.ids[topic] = created.ID
		return err
	})
	// Until the broker knows the new ID, a write by name could reach a deleted topic.
	eventually(p.t, "the broker to load "+topic, func() (err error) {
		for _, loaded := range exchange[*kmsg.FetchResponse](p.t, p.connections[superUser], fetchRequest(fetchByID, 1, p.wholeEntry(topic))).Topics {
			for _, partition := range loaded.Partitions {
				err = errors.Join(err, kerr.ErrorForCode(partition.ErrorCode))
			}
		}
		return err
	})
	for range seededRecords {
		request, values := p.produceRequest(superUser, produceAddsPartitions-1, rawProducer{}, p.wholeEntry(topic))
		for partition, code := range p.sendProduce(superUser, request, values) {
			if code != 0 {
				p.failf("the super user cannot write to %s: error %d", partition, code)
			}
		}
	}
}

func (p *partitionProof) wholeEntry(topic string) []topicEntry {
	entry := topicEntry{name: topic, id: p.ids[topic]}
	for number := range int32(partitionsPerTopic) {
		entry.partitions = append(entry.partitions, number)
	}
	return []topicEntry{entry}
}

// recreateTopic gives a topic a new ID. Its grants and the fetch sessions stay.
func (p *partitionProof) recreateTopic(topic string) {
	p.readBack(topic)
	admin := p.node.client(p.t, string(superUser))
	defer admin.Close()
	if _, err := kadm.NewClient(admin).DeleteTopic(p.t.Context(), topic); err != nil {
		p.t.Fatal(err)
	}
	p.deletedIDs[topic] = append(p.deletedIDs[topic], p.ids[topic])
	p.createTopic(topic)
}

// readBack reads a whole topic as the super user, including aborted transactions.
func (p *partitionProof) readBack(topic string) {
	const everything = 16 << 20
	for _, result := range first(exchange[*kmsg.FetchResponse](p.t, p.connections[superUser], fetchRequest(fetchByID, everything, p.wholeEntry(topic))).Topics).Partitions {
		partition := access.Partition{Topic: topic, Number: result.Partition}
		for _, match := range recordValue.FindAllStringSubmatch(string(result.RecordBatches), -1) {
			if !p.legitimate[match[0]] || partitionOfRecord(match) != partition {
				p.failf("%s has the record %s, which its sender was not entitled to write there", partition, match[0])
			}
			delete(p.acknowledged, match[0])
			p.counts["records read back"]++
		}
	}
	for value := range p.acknowledged {
		if strings.HasPrefix(value, "<"+topic+"/") {
			p.failf("the acknowledged record %s is missing", value)
		}
	}
}

// canI asks about a partition, with the current ACLs as a listing.
func (p *partitionProof) canI(who tenant, partition access.Partition, question ...string) bool {
	arguments := slices.Concat([]string{"can-i"}, question, []string{
		partition.Topic, fmt.Sprint("--partition=", partition.Number), "--principal", who.principal(), "--host", clientHost, "--acls", "-",
		fmt.Sprint("--partition-acls=", p.on), fmt.Sprint("--allow-if-none=", p.open),
	})
	code, out, errs := sluice(p.t, access.WriteList(p.acls), arguments...)
	if code > 1 {
		p.failf("%s: %s%s", arguments, out, errs)
	}
	return code == 0
}

// compareCanI compares can-i with the rules that the broker's responses are compared with.
func (p *partitionProof) compareCanI() {
	for _, who := range tenants {
		for _, partition := range allPartitions() {
			for operation := range access.PartitionOperations.Each() {
				if yes := p.canI(who, partition, operation.String(), "topic"); yes != p.entitled(who, operation, partition) {
					p.failf("can-i answers %t for %s to %s %s", yes, who, operation, partition)
				}
				p.counts["answers of can-i"]++
			}
		}
	}
}

// askBroker checks what the commands conclude from a broker's log and responses. It shows whether it
// sets the property, but hides the value.
func (p *partitionProof) askBroker() {
	config := write(p.t, p.t.TempDir(), "admin.properties", "%s", login(string(superUser)))
	p.node.enforce(p.t, []access.Binding{allowing("User:nobody", access.Describe, access.Topic, "orders")})
	grant := access.WriteList([]access.Binding{allowing(saslTenant.principal(), access.Write, access.Topic, "orders#1")})
	expect := func(input, command string, code int, text string) {
		got, out, errs := sluice(p.t, input, append(strings.Fields(command), "--bootstrap", p.node.address(), "--command-config", config)...)
		if got != code || !strings.Contains(out+errs, text) {
			p.t.Errorf("%s: exit code %d\n%s%s", command, got, out, errs)
		}
	}
	if code, out, errs := sluice(p.t, p.node.process.said(p.t), "acl", "learn", "--to", "roles", "-"); code > 1 || strings.Contains(out, "'orders#1'") != p.on {
		p.t.Errorf("acl learn: exit code %d\n%s%s", code, out, errs)
	}
	const question = "can-i write topic orders --principal User:carol"
	if !p.on {
		expect(grant, "acl apply - --owner ci", 0, "partition grants have no effect")
		expect("", question+" --partition 1", 1, "does not set sluice.partition.acls")
		return
	}
	expect(grant, "acl apply - --owner ci", 0, "+  Write, Describe  partition orders#1")
	expect("", question+" --partition 1", 2, "sets sluice.partition.acls but hides the value")
	expect("", question+" --partition 1 --partition-acls", 0, "yes")
	expect("", question, 1, "only partition 1, if partition ACLs are on")
	expect(grant, "who-can write topic orders --partition 1", 0, "??  User:carol")
	expect("", "acl apply /dev/null --owner ci --prune --allow-empty", 0, "-  Write, Describe  partition orders#1")
	expect("", question+" --partition 1 --partition-acls", 1, "no ACL")
}

// checkCoverage fails unless every kind of case has occurred.
func (p *partitionProof) checkCoverage(rounds int) {
	least := map[string]int{"ID of a deleted topic": 1, "incremental fetch allowed by topic": 10, "older session in the mesh": 1, "older session with SASL": 1, "DeleteRecords denied": 5}
	outcomes, clientOutcomes := []string{"allowed by topic", "denied"}, []string{"denied"}
	if p.on {
		outcomes, clientOutcomes = append(outcomes, "allowed by grant", "denied with a granted partition"), append(clientOutcomes, "allowed by grant")
		least["session declined"], least["incremental fetch denied despite a grant"], least["transaction committed by grant"] = 3, 3, 3
	}
	for _, outcome := range outcomes {
		least["AddPartitionsToTxn "+outcome] = 1
		for _, key := range versionedRequests {
			least[key.Name()+" "+outcome] = rounds
			for version := p.versions[key].MinVersion; version <= p.versions[key].MaxVersion && rounds >= 4*cycle; version++ {
				least[fmt.Sprintf("%s v%d %s", key.Name(), version, outcome)] = 1
			}
		}
	}
	for _, outcome := range clientOutcomes {
		for _, client := range []string{"Java produce", "Java transact", "Java consume", "franz-go produce", "franz-go transact", "franz-go consume"} {
			least[client+" "+outcome] = 1
		}
	}
	for kind, count := range least {
		if p.counts[kind] < count {
			p.t.Errorf("only %d cases of %q, want %d", p.counts[kind], kind, count)
		}
	}
	var summary strings.Builder
	for _, kind := range slices.Sorted(maps.Keys(p.counts)) {
		if !strings.Contains(kind, " v") {
			fmt.Fprintf(&summary, "\n%7d  %s", p.counts[kind], kind)
		}
	}
	p.t.Logf("seed %d, %d sets of ACLs:%s", *seed, rounds, summary.String())
}
