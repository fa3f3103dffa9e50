package connections

import (
	"cmp"
	"slices"

	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/pipeline"
)

// sortConnections sorts those to Kafka and ZooKeeper first, then failing before unknown ones, then by
// client and address.
func sortConnections(all []*pipeline.Connection) {
	slices.SortStableFunc(all, func(a, b *pipeline.Connection) int {
		if isOther(a) != isOther(b) {
			return map[bool]int{true: 1, false: -1}[isOther(a)]
		}
		return cmp.Or(links.Compare(a.Answer, b.Answer), cmp.Compare(a.From.Object.Namespace, b.From.Object.Namespace),
			cmp.Compare(a.From.Object.Name, b.From.Object.Name), cmp.Compare(a.To, b.To))
	})
}
