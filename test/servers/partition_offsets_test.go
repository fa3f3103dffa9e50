package servers

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/access"
)

// The first versions that name topics by ID, have several groups, or add the group to a transaction.
const (
	offsetCommitByID         = 10
	offsetFetchByID          = 10
	txnOffsetCommitByID      = 6
	offsetFetchOfGroups      = 8
	txnOffsetCommitAddsGroup = 5
)

func (p *partitionProof) listOffsets(who tenant) {
	entries, request := p.randomEntries(who, access.Describe), kmsg.NewPtrListOffsetsRequest()
	request.Version = p.nextVersion(kmsg.ListOffsets)
	for _, entry := range entries {
		topic := kmsg.ListOffsetsRequestTopic{Topic: entry.name}
		for _, number := range entry.partitions {
			topic.Partitions = append(topic.Partitions, kmsg.ListOffsetsRequestTopicPartition{Partition: number, CurrentLeaderEpoch: -1, Timestamp: -1, MaxNumOffsets: 1})
		}
		request.Topics = append(request.Topics, topic)
	}
	codes := errorCodes{}
	for _, topic := range exchange[*kmsg.ListOffsetsResponse](p.t, p.connections[who], request).Topics {
		for _, result := range topic.Partitions {
			codes[access.Partition{Topic: topic.Topic, Number: result.Partition}] = result.ErrorCode
		}
	}
	p.compare(who, access.Describe, request, entries, false, codes)
}

func (p *partitionProof) commitOffsets(who tenant) {
	entries, request := p.randomEntries(who, access.Read), kmsg.NewPtrOffsetCommitRequest()
	request.Version, request.Group = p.nextVersion(kmsg.OffsetCommit), "raw"
	for _, entry := range entries {
		topic := kmsg.OffsetCommitRequestTopic{Topic: entry.name, TopicID: entry.id}
		for _, number := range entry.partitions {
			topic.Partitions = append(topic.Partitions, kmsg.OffsetCommitRequestTopicPartition{Partition: number, Offset: 1, Timestamp: -1, LeaderEpoch: -1})
		}
		request.Topics = append(request.Topics, topic)
	}
	codes := errorCodes{}
	for _, topic := range exchange[*kmsg.OffsetCommitResponse](p.t, p.connections[who], request).Topics {
		for _, result := range topic.Partitions {
			codes[p.partitionOf(topic.Topic, topic.TopicID, result.Partition)] = result.ErrorCode
		}
	}
	p.compare(who, access.Read, request, entries, request.Version >= offsetCommitByID, codes)
}

// deleteRecords checks that a grant of All does not go beyond reading and writing.
func (p *partitionProof) deleteRecords(who tenant) {
	entry := p.randomEntries(who, access.Write)[0]
	if entry.partitions = entry.partitions[:1]; p.wholeTopic(who, access.Delete, entry.name) {
		return // the records must stay until they are read back
	}
	request := &kmsg.DeleteRecordsRequest{Version: p.nextVersion(kmsg.DeleteRecords), TimeoutMillis: 10_000, Topics: []kmsg.DeleteRecordsRequestTopic{{
		Topic: entry.name, Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Partition: entry.partitions[0], Offset: 1}},
	}}}
	result := first(first(exchange[*kmsg.DeleteRecordsResponse](p.t, p.connections[who], request).Topics).Partitions)
	p.compare(who, access.Delete, request, []topicEntry{entry}, false, errorCodes{{Topic: entry.name, Number: result.Partition}: result.ErrorCode})
}

func (p *partitionProof) commitInTransaction(who tenant) {
	producer, entries, request := p.beginTransaction(who), p.randomEntries(who, access.Read), kmsg.NewPtrTxnOffsetCommitRequest()
	request.Version, request.Group = p.nextVersion(kmsg.TxnOffsetCommit), "raw"
	request.TransactionalID, request.ProducerID, request.ProducerEpoch = *producer.transactionalID, producer.id, producer.epoch
	end := &kmsg.EndTxnRequest{Version: endTxnAfterImplicitAdd, TransactionalID: request.TransactionalID, ProducerID: producer.id, ProducerEpoch: producer.epoch}
	if request.Version < txnOffsetCommitAddsGroup {
		end.Version = 1
		exchange[*kmsg.AddOffsetsToTxnResponse](p.t, p.connections[who],
			&kmsg.AddOffsetsToTxnRequest{TransactionalID: request.TransactionalID, ProducerID: producer.id, ProducerEpoch: producer.epoch, Group: request.Group})
	}
	for _, entry := range entries {
		topic := kmsg.TxnOffsetCommitRequestTopic{Topic: entry.name, TopicID: entry.id}
		for _, number := range entry.partitions {
			topic.Partitions = append(topic.Partitions, kmsg.TxnOffsetCommitRequestTopicPartition{Partition: number, Offset: 1, LeaderEpoch: -1})
		}
		request.Topics = append(request.Topics, topic)
	}
	codes := errorCodes{}
	for _, topic := range exchange[*kmsg.TxnOffsetCommitResponse](p.t, p.connections[who], request).Topics {
		for _, result := range topic.Partitions {
			codes[p.partitionOf(topic.Topic, topic.TopicID, result.Partition)] = result.ErrorCode
		}
	}
	p.compare(who, access.Read, request, entries, request.Version >= txnOffsetCommitByID, codes, kerr.ConcurrentTransactions)
	exchange[*kmsg.EndTxnResponse](p.t, p.connections[who], end)
}

func (p *partitionProof) fetchOffsets(who tenant) {
	entries, request, group := p.randomEntries(who, access.Describe), kmsg.NewPtrOffsetFetchRequest(), kmsg.NewOffsetFetchRequestGroup()
	request.Version, request.Group, group.Group = p.nextVersion(kmsg.OffsetFetch), "raw", "raw"
	for _, entry := range entries {
		request.Topics = append(request.Topics, kmsg.OffsetFetchRequestTopic{Topic: entry.name, Partitions: entry.partitions})
		group.Topics = append(group.Topics, kmsg.OffsetFetchRequestGroupTopic{Topic: entry.name, TopicID: entry.id, Partitions: entry.partitions})
	}
	if request.Version >= offsetFetchOfGroups {
		request.Groups = append(request.Groups, group)
	}
	response, codes := exchange[*kmsg.OffsetFetchResponse](p.t, p.connections[who], request), errorCodes{}
	for _, topic := range response.Topics {
		for _, result := range topic.Partitions {
			codes[access.Partition{Topic: topic.Topic, Number: result.Partition}] = result.ErrorCode
		}
	}
	for _, topic := range first(response.Groups).Topics {
		for _, result := range topic.Partitions {
			codes[p.partitionOf(topic.Topic, topic.TopicID, result.Partition)] = result.ErrorCode
		}
	}
	p.compare(who, access.Describe, request, entries, request.Version >= offsetFetchByID, codes)
}

func (p *partitionProof) askForLeaderEpoch(who tenant) {
	entries, request := p.randomEntries(who, access.Describe), kmsg.NewPtrOffsetForLeaderEpochRequest()
	request.Version = p.nextVersion(kmsg.OffsetForLeaderEpoch)
	for _, entry := range entries {
		topic := kmsg.OffsetForLeaderEpochRequestTopic{Topic: entry.name}
		for _, number := range entry.partitions {
			topic.Partitions = append(topic.Partitions, kmsg.OffsetForLeaderEpochRequestTopicPartition{Partition: number, CurrentLeaderEpoch: -1})
		}
		request.Topics = append(request.Topics, topic)
	}
	codes := errorCodes{}
	for _, topic := range exchange[*kmsg.OffsetForLeaderEpochResponse](p.t, p.connections[who], request).Topics {
		for _, result := range topic.Partitions {
			codes[access.Partition{Topic: topic.Topic, Number: result.Partition}] = result.ErrorCode
		}
	}
	p.compare(who, access.Describe, request, entries, false, codes)
}
