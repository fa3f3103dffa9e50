package kafkaroles

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// checkPartition returns an error if a pattern that is meant for a partition names none.
func checkPartition(p access.Pattern) error {
	if _, ok := p.Partition(); ok {
		return nil
	}
	if p.Prefixed {
		p.Name += "*"
	}
	if strings.Contains(p.Name, "*") {
		return fmt.Errorf("%.64q names no partition, because partitions have no wildcards; list each as in orders#3, or name the whole topic", p.Name)
	}
	return fmt.Errorf("%.64q names no partition; write a topic name, # and one number without leading zeros, as in orders#3", p.Name)
}

// checkPartitionACL returns an error if an ACL that is meant for a partition does not give what its
// verb says. Describe passes next to a verb that implies it.
func checkPartitionACL(b access.Binding, verbs []string) error {
	if err := checkPartition(b.Pattern); err != nil {
		return err
	}
	if _, ok := b.PartitionGrant(); ok || b.Operation == access.Describe && slices.ContainsFunc(verbs, grantsPartition) {
		return nil
	}
	partition, _ := b.Partition()
	return fmt.Errorf("only read and write apply to the partition %s; grant %s on the topic %s in another rule", partition, strings.ToLower(b.Operation.String()), partition.Topic)
}

func grantsPartition(verb string) bool {
	operation, _ := access.OperationNamed(verb)
	return verb == "*" || operation&(access.Read|access.Write|access.All) != 0
}

// endsAllFetchSessions reports whether an ACL makes the plugin decline the fetch sessions of every
// client, on any topic.
func endsAllFetchSessions(b access.Binding) bool {
	_, ok := b.PartitionGrant()
	return ok && b.Principal == access.Everybody && b.Operation&(access.Read|access.All) != 0
}
