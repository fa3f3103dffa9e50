package aclusage

import "github.com/sluice-dev/sluice/access"

// Overflow is the API of the requests for which the plugin had no counter left. They have no topic, and
// may have no principal.
const Overflow = "other"

// Request stands for one or more requests of a principal for a topic.
type Request struct {
	// Account is NAMESPACE/NAME if the principal is a service account.
	Principal, Account string
	// API is Kafka's name for the request, such as Produce.
	API, Topic string
	Denied     bool
	// Undated is true if the request may precede the period.
	Undated bool
}

// Needs returns the operations on the topic that the client depends on, or 0 if they are unknown.
func (r Request) Needs() access.Operations { return needs[r.API] }

// needs includes Describe where a client must look up the topic first, which it may have done before
// the period.
var needs = map[string]access.Operations{
	"Produce":                 access.Write | access.Describe,
	"AddPartitionsToTxn":      access.Write | access.Describe,
	"Fetch":                   access.Read | access.Describe,
	"ShareFetch":              access.Read | access.Describe,
	"ShareAcknowledge":        access.Read | access.Describe,
	"OffsetCommit":            access.Read | access.Describe,
	"TxnOffsetCommit":         access.Read,
	"OffsetDelete":            access.Read,
	"DescribeProducers":       access.Read | access.Describe,
	"Metadata":                access.Describe,
	"ListOffsets":             access.Describe,
	"OffsetFetch":             access.Describe,
	"OffsetForLeaderEpoch":    access.Describe,
	"DescribeTopicPartitions": access.Describe,
	"DescribeTransactions":    access.Describe,
	"ConsumerGroupHeartbeat":  access.Describe,
	"ConsumerGroupDescribe":   access.Describe,
	"ShareGroupHeartbeat":     access.Describe,
	"ShareGroupDescribe":      access.Describe,
	"CreateTopics":            access.Create,
	"DeleteTopics":            access.Delete | access.Describe,
	"DeleteRecords":           access.Delete | access.Describe,
	"CreatePartitions":        access.Alter,
	"DescribeConfigs":         access.DescribeConfigs,
	"AlterConfigs":            access.AlterConfigs,
	"IncrementalAlterConfigs": access.AlterConfigs,
}
