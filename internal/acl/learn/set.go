package learn

import (
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// The limits of a set. The one for each principal keeps a client with generated names from crowding
// out the others.
const (
	maxEntries      = 20_000
	maxPerPrincipal = 2_000
)

// set is a bounded set of ACLs. The zero value is empty.
type set struct {
	has    map[access.Binding]bool
	counts map[string]int
	// overflow is the first principal with an ACL that did not fit, or "".
	overflow string
}

func (s *set) add(b access.Binding) {
	switch {
	case s.has[b]:
	case len(s.has) >= maxEntries || s.counts[b.Principal] >= maxPerPrincipal:
		if s.overflow == "" {
			s.overflow = b.Principal
		}
	default:
		if s.has == nil {
			s.has, s.counts = map[access.Binding]bool{}, map[string]int{}
		}
		// The strings are parts of a line, which they would keep in memory.
		b.Principal, b.Name = strings.Clone(b.Principal), strings.Clone(b.Name)
		s.has[b] = true
		s.counts[b.Principal]++
	}
}

// sorted returns the ACLs of the principals that are not skipped.
func (s *set) sorted(skipped map[string]skip) []access.Binding {
	return slices.DeleteFunc(slices.SortedFunc(maps.Keys(s.has), access.Binding.Compare), func(b access.Binding) bool { return skipped[b.Principal] != 0 })
}
