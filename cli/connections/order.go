package connections

import (
	"cmp"
	"slices"

	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/links"
)

// sortConnections sorts those to Kafka and ZooKeeper first, then failing before unknown ones, then by
// client and address.
func sortConnections(all []*graph.Connection) {
	slices.SortStableFunc(all, func(a, b *graph.Connection) int {
		if isOther(a) != isOther(b) {
			return map[bool]int{true: 1, false: -1}[isOther(a)]
		}
		return cmp.Or(links.Compare(a.Answer, b.Answer), cmp.Compare(a.From.Object.Namespace, b.From.Object.Namespace),
			cmp.Compare(a.From.Object.Name, b.From.Object.Name), cmp.Compare(a.To, b.To))
	})
}
