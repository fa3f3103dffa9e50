package learn

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/strs"
)

var (
	// generated matches a name with a UUID, a hash, a timestamp or a Deployment's pod name in it. The
	// group is the part before that.
	generated = regexp.MustCompile(`^(.{2,}?[-_.])(?:[0-9a-f]{8}-[0-9a-f]{4}-|[0-9a-f]{12,}|\d{5,}|[b-df-hj-np-tv-z2-9]{8,10}-[b-df-hj-np-tv-z2-9]{5}\b)`)
	// numbered matches a name that ends in a number, such as an ordinal or a partition.
	numbered = regexp.MustCompile(`^(.{2,}[-_.])\d+$`)
)

// minNumbered is the number of numbered names from which a series is assumed.
const minNumbered = 3

// ParsePrefix parses TYPE:PREFIX.
func ParsePrefix(text string) (access.Pattern, error) {
	kind, name, _ := strings.Cut(text, ":")
	resource, err := access.ResourceNamed(kind)
	if err != nil || name == "" || resource == access.Cluster || strings.HasSuffix(name, "*") {
		return access.Pattern{}, fmt.Errorf("%q is not a resource type and a prefix without *, such as group:billing- or transactional-id:tx-", text)
	}
	return access.Pattern{Resource: resource, Name: name, Prefixed: true}, nil
}

// suggestPrefixes notes the names that will probably differ after a restart. It does not widen them,
// because a prefix can cover the names of others.
func (l *Learner) suggestPrefixes(acls []access.Binding) {
	series, sure := map[access.Binding][]string{}, map[access.Binding]bool{}
	for _, b := range access.Merge(acls) {
		found, isGenerated := generated.FindStringSubmatch(b.Name), true
		if found == nil {
			found, isGenerated = numbered.FindStringSubmatch(b.Name), false
		}
		if found != nil && !b.Prefixed && !b.MeansPartition() {
			key := access.Binding{Pattern: access.Pattern{Resource: b.Resource, Name: found[1]}, Principal: b.Principal}
			series[key], sure[key] = append(series[key], b.Name), sure[key] || isGenerated
		}
	}
	keys := slices.DeleteFunc(slices.SortedFunc(maps.Keys(series), access.Binding.Compare), func(key access.Binding) bool {
		return !sure[key] && len(series[key]) < minNumbered
	})
	for _, key := range keys[:min(len(keys), maxNotes)] {
		// Quote fails only for control characters, which no decision has.
		flag, _ := syntax.Quote(key.Resource.Word()+":"+key.Name, syntax.LangPOSIX)
		l.note(false, "%s uses names that look generated (%s %s); to cover future ones, pass --prefix %s", key.Principal, key.Resource.Word(), strs.Abbreviate(series[key]), flag)
	}
	if len(keys) > maxNotes {
		l.note(false, "%d more series of names look generated; they are listed once these have a prefix", len(keys)-maxNotes)
	}
}
