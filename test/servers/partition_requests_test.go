package servers

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/access"
)

// The first versions that name topics by ID, or that change a transaction or a fetch.
const (
	produceByID = 13
	fetchByID   = 13
	// From this version on, Produce adds its partitions to the transaction itself.
	produceAddsPartitions  = 12
	endTxnAfterImplicitAdd = 5
	fetchWithSessions      = 7
)

// A topicEntry is one topic of a request. A request may have several for the same topic.
type topicEntry struct {
	name string
	// id may be that of a deleted topic of the same name.
	id         [16]byte
	partitions []int32
}

// errorCodes holds a response's error code for each partition. A deleted topic's name is empty.
type errorCodes map[access.Partition]int16

// randomEntries returns the topics of a request. Most start with a partition that only a grant allows.
func (p *partitionProof) randomEntries(who tenant, operation access.Operations) (entries []topicEntry) {
	granted, seen := p.onlyByGrant(who, operation), map[access.Partition]bool{}
	for i := range anyOf(p.Rand, []int{1, 1, 2, 2, 3, 5}) {
		one := anyOf(p.Rand, allPartitions())
		switch {
		case len(granted) > 0 && (i == 0 && p.IntN(4) > 0 || p.IntN(3) == 0):
			one = anyOf(p.Rand, granted)
		case i > 0 && p.IntN(2) == 0:
			one.Topic = entries[0].name
		}
		if seen[one] {
			continue
		}
		seen[one] = true
		entry := topicEntry{one.Topic, p.ids[one.Topic], []int32{one.Number}}
		if old := p.deletedIDs[one.Topic]; len(old) > 0 && p.IntN(8) == 0 {
			entry.id = anyOf(p.Rand, old)
		}
		if at := slices.IndexFunc(entries, func(other topicEntry) bool { return other.id == entry.id }); at >= 0 && p.IntN(4) > 0 {
			entries[at].partitions = append(entries[at].partitions, one.Number)
		} else {
			entries = append(entries, entry)
		}
	}
	p.Shuffle(len(entries), func(i, j int) { entries[i], entries[j] = entries[j], entries[i] })
	return entries
}

// nextVersion goes through the versions of a request in turn, within those that the broker supports.
func (p *partitionProof) nextVersion(key kmsg.Key) int16 {
	supported := p.versions[key]
	p.sent[key]++
	return supported.MinVersion + int16(p.sent[key]%int(supported.MaxVersion-supported.MinVersion+1))
}

func (p *partitionProof) partitionOf(name string, id [16]byte, number int32) access.Partition {
	for topic, current := range p.ids {
		if id == current {
			name = topic
		}
	}
	return access.Partition{Topic: name, Number: number}
}

// verdictOn returns whether a request may use a topic, and why. sure is false if the request also has
// the ID of a deleted topic, whose partitions the plugin counts as this topic's.
func (p *partitionProof) verdictOn(who tenant, operation access.Operations, topic string, entries []topicEntry, byID bool) (why string, allowed, sure bool) {
	if p.wholeTopic(who, operation, topic) {
		return "allowed by topic", true, true
	}
	some, all, sure := false, true, true
	for _, entry := range entries {
		deleted := byID && entry.id != p.ids[entry.name]
		for _, number := range entry.partitions {
			switch granted := p.granted(who, operation, access.Partition{Topic: topic, Number: number}); {
			case deleted:
				sure = sure && granted
			case entry.name == topic:
				some, all = some || granted, all && granted
			}
		}
	}
	switch {
	case all:
		return "allowed by grant", true, sure
	case some:
		return "denied with a granted partition", false, true
	default:
		return "denied", false, true
	}
}

// compare checks the error codes of a response. An allowed partition may have one of the tolerated
// errors.
func (p *partitionProof) compare(who tenant, operation access.Operations, request kmsg.Request, entries []topicEntry, byID bool, codes errorCodes, tolerated ...*kerr.Error) {
	p.t.Helper()
	api := kmsg.NameForKey(request.Key())
	for _, entry := range entries {
		if byID && entry.id != p.ids[entry.name] {
			if code, ok := codes[access.Partition{Number: entry.partitions[0]}]; ok && code == 0 {
				p.failf("%s: %s v%d succeeded for the ID of a deleted topic: %v", who, api, request.GetVersion(), entries)
			}
			p.counts["ID of a deleted topic"]++
			continue
		}
		why, allowed, sure := p.verdictOn(who, operation, entry.name, entries, byID)
		for _, number := range entry.partitions {
			switch code, ok := codes[access.Partition{Topic: entry.name, Number: number}]; {
			case ok && code == 0 && allowed, code == kerr.TopicAuthorizationFailed.Code && !allowed:
				p.counts[api+" "+why]++
				p.counts[fmt.Sprintf("%s v%d %s", api, request.GetVersion(), why)]++
			case allowed && (!sure || slices.ContainsFunc(tolerated, func(err *kerr.Error) bool { return err.Code == code })):
			default:
				p.failf("%s: %s v%d: %s#%d is %s, but the broker answers %v to %v", who, api, request.GetVersion(), entry.name, number, why, codes, entries)
			}
		}
	}
}

// produceRequest returns a request with one new record for each partition, and those records.
func (p *partitionProof) produceRequest(who tenant, version int16, producer rawProducer, entries []topicEntry) (*kmsg.ProduceRequest, map[access.Partition]string) {
	request, values := &kmsg.ProduceRequest{Version: version, Acks: -1, TimeoutMillis: 10_000, TransactionID: producer.transactionalID}, map[access.Partition]string{}
	for _, entry := range entries {
		topic := kmsg.ProduceRequestTopic{Topic: entry.name, TopicID: entry.id}
		for _, number := range entry.partitions {
			partition := access.Partition{Topic: entry.name, Number: number}
			values[partition] = p.newRecord(who, partition)
			topic.Partitions = append(topic.Partitions, kmsg.ProduceRequestTopicPartition{Partition: number, Records: oneRecord(version, producer, values[partition])})
		}
		request.Topics = append(request.Topics, topic)
	}
	return request, values
}

func (p *partitionProof) sendProduce(who tenant, request *kmsg.ProduceRequest, values map[access.Partition]string) errorCodes {
	codes := errorCodes{}
	for _, topic := range exchange[*kmsg.ProduceResponse](p.t, p.connections[who], request).Topics {
		for _, result := range topic.Partitions {
			partition := p.partitionOf(topic.Topic, topic.TopicID, result.Partition)
			if codes[partition] = result.ErrorCode; result.ErrorCode == 0 {
				p.acknowledged[values[partition]] = true
			}
		}
	}
	return codes
}

func (p *partitionProof) produce(who tenant) {
	entries := p.randomEntries(who, access.Write)
	request, values := p.produceRequest(who, p.nextVersion(kmsg.Produce), rawProducer{}, entries)
	p.compare(who, access.Write, request, entries, request.Version >= produceByID, p.sendProduce(who, request, values))
}

// produceWithoutAcks has no response to check. Only reading the topics back shows a wrong write.
func (p *partitionProof) produceWithoutAcks(who tenant) {
	supported := p.versions[kmsg.Produce]
	request, _ := p.produceRequest(who, supported.MaxVersion-int16(p.IntN(int(supported.MaxVersion-supported.MinVersion)+1)), rawProducer{}, p.randomEntries(who, access.Write))
	request.Acks = 0
	c := p.node.dialAs(p.t, who)
	defer func() { _ = c.Close() }()
	if err := c.send(request); err != nil {
		p.t.Fatal(err)
	}
	// The broker has handled it once it answers the next request, or closes the connection to report an error.
	_, _ = c.roundTrip(&kmsg.ApiVersionsRequest{})
	p.counts["Produce without acks"]++
}

func (p *partitionProof) beginTransaction(who tenant) rawProducer {
	producer := rawProducer{transactionalID: new(p.newName())}
	eventually(p.t, "a producer ID", func() error {
		request := &kmsg.InitProducerIDRequest{Version: 1, TransactionalID: producer.transactionalID, TransactionTimeoutMillis: 60_000}
		response := exchange[*kmsg.InitProducerIDResponse](p.t, p.connections[who], request)
		producer.id, producer.epoch = response.ProducerID, response.ProducerEpoch
		return kerr.ErrorForCode(response.ErrorCode)
	})
	return producer
}

// transact adds some partitions to a transaction, and writes either to those or to others.
func (p *partitionProof) transact(who tenant) {
	const lastForClients = 3
	producer, entries := p.beginTransaction(who), p.randomEntries(who, access.Write)
	version := p.versions[kmsg.Produce].MaxVersion - int16(p.IntN(6))
	end := &kmsg.EndTxnRequest{Version: endTxnAfterImplicitAdd, TransactionalID: *producer.transactionalID, ProducerID: producer.id, ProducerEpoch: producer.epoch, Commit: p.IntN(4) > 0}
	if version < produceAddsPartitions {
		end.Version = 1
		add := &kmsg.AddPartitionsToTxnRequest{Version: int16(p.IntN(lastForClients + 1)), TransactionalID: end.TransactionalID, ProducerID: producer.id, ProducerEpoch: producer.epoch}
		for _, entry := range entries {
			add.Topics = append(add.Topics, kmsg.AddPartitionsToTxnRequestTopic{Topic: entry.name, Partitions: entry.partitions})
		}
		codes := errorCodes{}
		for _, topic := range exchange[*kmsg.AddPartitionsToTxnResponse](p.t, p.connections[who], add).Topics {
			for _, result := range topic.Partitions {
				codes[access.Partition{Topic: topic.Topic, Number: result.Partition}] = result.ErrorCode
			}
		}
		p.compare(who, access.Write, add, entries, false, codes, kerr.OperationNotAttempted)
		if p.IntN(4) == 0 {
			entries = p.randomEntries(who, access.Write)
		}
	}
	request, values := p.produceRequest(who, version, producer, entries)
	codes := p.sendProduce(who, request, values)
	p.compare(who, access.Write, request, entries, version >= produceByID, codes, kerr.InvalidTxnState, kerr.TransactionAbortable, kerr.ConcurrentTransactions)
	if exchange[*kmsg.EndTxnResponse](p.t, p.connections[who], end).ErrorCode == 0 && end.Commit {
		for partition, code := range codes {
			if code == 0 && !p.wholeTopic(who, access.Write, partition.Topic) {
				p.counts["transaction committed by grant"]++
			}
		}
	}
}

func fetchRequest(version int16, maxBytes int32, entries []topicEntry) *kmsg.FetchRequest {
	request := kmsg.NewPtrFetchRequest()
	request.Version, request.ReplicaID, request.SessionEpoch = version, -1, -1
	for _, entry := range entries {
		topic := kmsg.FetchRequestTopic{Topic: entry.name, TopicID: entry.id}
		for _, number := range entry.partitions {
			partition := kmsg.NewFetchRequestTopicPartition()
			partition.Partition, partition.PartitionMaxBytes = number, maxBytes
			topic.Partitions = append(topic.Partitions, partition)
		}
		request.Topics = append(request.Topics, topic)
	}
	return request
}

// someRecords is a fetch size that holds the first records of a partition.
const someRecords = 1024

// sendFetch checks every record in the response, and that each partition without an error has some.
func (p *partitionProof) sendFetch(who tenant, request *kmsg.FetchRequest) (*kmsg.FetchResponse, errorCodes) {
	response, codes := exchange[*kmsg.FetchResponse](p.t, p.connections[who], request), errorCodes{}
	p.received(who, string(response.AppendTo(nil)))
	for _, topic := range response.Topics {
		for _, result := range topic.Partitions {
			codes[p.partitionOf(topic.Topic, topic.TopicID, result.Partition)] = result.ErrorCode
			if result.ErrorCode == 0 && !recordValue.Match(result.RecordBatches) {
				p.failf("%s: Fetch v%d returned neither records nor an error: %+v", who, request.Version, response)
			}
		}
	}
	return response, codes
}

func (p *partitionProof) fetch(who tenant) {
	entries := p.randomEntries(who, access.Read)
	request := fetchRequest(p.nextVersion(kmsg.Fetch), someRecords, entries)
	_, codes := p.sendFetch(who, request)
	p.compare(who, access.Read, request, entries, request.Version >= fetchByID, codes)
}

// A fetchSession outlives changes to the ACLs. Its offsets stay at 0, so each incremental fetch asks
// for records of all its partitions.
type fetchSession struct {
	id, epoch int32
	version   int16
	// round is the one in which it was opened.
	round int
}

func (p *partitionProof) openSession(who tenant) {
	entries := p.randomEntries(who, access.Read)
	request := fetchRequest(p.versions[kmsg.Fetch].MaxVersion-int16(p.IntN(int(p.versions[kmsg.Fetch].MaxVersion-fetchWithSessions)+1)), someRecords, entries)
	request.SessionEpoch = 0
	response, codes := p.sendFetch(who, request)
	p.compare(who, access.Read, request, entries, request.Version >= fetchByID, codes)
	switch declines := who.inMesh() && len(p.onlyByGrant(who, access.Read)) > 0; {
	case declines && response.SessionID != 0:
		p.failf("%s got a fetch session despite a Read grant", who)
	case declines:
		p.counts["session declined"]++
	case response.SessionID != 0:
		p.sessions[who] = append(p.sessions[who], &fetchSession{response.SessionID, 1, request.Version, p.round})
	}
}

// continueSession sends an incremental fetch, sometimes in the session of another client.
func (p *partitionProof) continueSession(who tenant) {
	owner := who
	if p.IntN(5) == 0 {
		owner = anyOf(p.Rand, tenants)
	}
	if len(p.sessions[owner]) == 0 {
		p.openSession(who)
		return
	}
	session := anyOf(p.Rand, p.sessions[owner])
	var added []topicEntry
	if p.IntN(3) > 0 {
		added = p.randomEntries(who, access.Read)
	}
	request := fetchRequest(session.version, someRecords, added)
	request.SessionID, request.SessionEpoch = session.id, session.epoch
	response, codes := p.sendFetch(who, request)
	for partition, code := range codes {
		switch whole := p.wholeTopic(who, access.Read, partition.Topic); {
		case code == 0 && !whole:
			p.failf("%s read %s with an incremental fetch", who, partition)
		case code == 0:
			p.counts["incremental fetch allowed by topic"]++
		case code == kerr.TopicAuthorizationFailed.Code && p.granted(who, access.Read, partition):
			p.counts["incremental fetch denied despite a grant"]++
		}
	}
	if session.round < p.round && who.inMesh() {
		p.counts["older session in the mesh"]++
	} else if session.round < p.round {
		p.counts["older session with SASL"]++
	}
	if session.epoch++; response.ErrorCode != 0 || response.SessionID == 0 {
		p.sessions[owner] = slices.DeleteFunc(p.sessions[owner], func(other *fetchSession) bool { return other == session })
	}
}
