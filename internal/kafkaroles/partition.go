package kafkaroles

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// namesPartition reports whether a topic pattern is meant for a partition, well-formed or not.
func namesPartition(p access.Pattern) bool {
	return p.Resource == access.Topic && strings.Contains(p.Name, access.PartitionSeparator)
}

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

// delegates reports whether a namespace that was given own may grant on wanted. A topic includes
// its partitions.
func delegates(own, wanted access.Pattern) bool {
	if own.Covers(wanted) {
		return true
	}
	if !strings.HasPrefix(wanted.Name, own.Name) { // saves parsing the name for each delegation
		return false
	}
	partition, ok := wanted.Partition()
	return ok && own == access.Pattern{Resource: access.Topic, Name: partition.Topic}
}
