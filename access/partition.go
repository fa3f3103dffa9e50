package access

import (
	"regexp"
	"strconv"
	"strings"
)

// PartitionSeparator comes between the topic and the number in the name of a partition. No topic
// name can contain it.
const PartitionSeparator = "#"

// Partition is one partition of a topic. An ACL names it as the topic TOPIC#NUMBER.
type Partition struct {
	Topic  string
	Number int32
}

// String returns the name that ACLs use: "orders#3".
func (p Partition) String() string {
	return p.Topic + PartitionSeparator + strconv.Itoa(int(p.Number))
}

var partitionName = regexp.MustCompile(`^([a-zA-Z0-9._-]{1,249})#(0|[1-9][0-9]{0,9})$`)

// ParsePartition splits a name such as orders#3. ok is false unless it has a legal topic name and a
// 32-bit decimal number without a sign or leading zeros.
func ParsePartition(name string) (p Partition, ok bool) {
	if !strings.Contains(name, PartitionSeparator) {
		return p, false
	}
	parts := partitionName.FindStringSubmatch(name)
	if len(parts) < 3 || parts[1] == "." || parts[1] == ".." {
		return p, false
	}
	number, err := strconv.ParseInt(parts[2], 10, 32)
	if err != nil {
		return p, false
	}
	return Partition{parts[1], int32(number)}, true
}

// Partition returns the partition that a literal topic pattern names. ok is false for any other
// pattern.
func (p Pattern) Partition() (partition Partition, ok bool) {
	if p.Resource != Topic || p.Prefixed {
		return partition, false
	}
	return ParsePartition(p.Name)
}

// PartitionGrant returns the partition on which the ACL grants Read, Write or both. ok is false if
// it is no partition grant. A grant counts only on brokers that have partition ACLs turned on, and
// a Deny ACL overrides it.
func (b Binding) PartitionGrant() (partition Partition, ok bool) {
	if !b.isGrant() {
		return partition, false
	}
	return b.Partition()
}

// isGrant reports whether an ACL on a partition is a grant.
func (b Binding) isGrant() bool {
	return !b.Deny && b.Host == Anywhere && b.Operation&(Read|Write|All) != 0 && !b.IsReceipt()
}

// MeansPartition reports whether a topic pattern has the separator. It then matches no topic, even
// if it is too malformed to name a partition.
func (p Pattern) MeansPartition() bool {
	return p.Resource == Topic && strings.Contains(p.Name, PartitionSeparator)
}
