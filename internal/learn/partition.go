package learn

import (
	"slices"

	"github.com/sluice-dev/sluice/access"
)

// resolvePartitions handles the partitions that the plugin logs for what a grant allowed. Describe on
// one grants nothing, so it is dropped if a grant implies it, and otherwise moves to the topic.
func (l *Learner) resolvePartitions(acls []access.Binding) []access.Binding {
	// granted holds each principal's topics with a partition grant, as ACLs without an operation.
	granted := map[access.Binding]bool{}
	for _, b := range acls {
		if partition, ok := b.PartitionGrant(); ok {
			granted[onTopic(b, partition.Topic)] = true
		}
	}
	var resolved []access.Binding
	for _, b := range acls {
		partition, ok := b.Partition()
		switch {
		case !ok && granted[onTopic(b, b.Name)] && b.Operation&(access.Read|access.Write) != 0:
			l.noteWholeTopic(b)
		case !ok || b.Operation != access.Describe:
		case granted[onTopic(b, partition.Topic)]:
			continue
		default:
			b.Name = partition.Topic
		}
		resolved = append(resolved, b)
	}
	slices.SortFunc(resolved, access.Binding.Compare)
	return slices.Compact(resolved)
}

func onTopic(b access.Binding, topic string) access.Binding {
	b.Name, b.Operation = topic, 0
	return b
}

// noteWholeTopic points out that a denial on another partition, which names only the topic, ends a
// principal's limit to its partitions.
func (l *Learner) noteWholeTopic(b access.Binding) {
	if l.options.Denied && l.denied.has[b] && len(l.notes) < maxNotes {
		l.note(false, "%s has partition grants on %s, but gets %s on the whole topic, because a denial does not name the partition", b.Principal, b.Name, b.Operation)
	}
}
