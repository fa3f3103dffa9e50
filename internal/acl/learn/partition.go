package learn

import "github.com/sluice-dev/sluice/access"

// noteWholeTopics notes the principals whose limit to some partitions ends because denials are
// granted: a denial on another partition names only the topic.
func (l *Learner) noteWholeTopics(acls []access.Binding) {
	limited := map[access.Binding]bool{}
	for _, b := range acls {
		if partition, ok := b.PartitionGrant(); ok {
			b.Name = partition.Topic
			limited[b] = true
		}
	}
	notes := 0
	for _, b := range acls {
		if limited[b] && l.options.Denied && l.denied.has[b] && notes < maxNotes {
			l.note(false, "%s has partition grants on %s, but gets %s on the whole topic, because a denial does not name the partition", b.Principal, b.Name, b.Operation)
			notes++
		}
	}
}
