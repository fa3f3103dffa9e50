package connections

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/verdict"
)

// find returns the workload that matches NAME, KIND/NAME or NAMESPACE/NAME. It fails unless there
// is exactly one, which may have several members.
func find(members []*pipeline.Member, named, namespace string) ([]*pipeline.Member, error) {
	first, name, both := strings.Cut(named, "/")
	if !both {
		first, name = "", named
	}
	kind := app.Kind(first)
	matches := func(object verdict.Object) bool {
		fits := strings.EqualFold(object.Kind, kind) && (namespace == "" || object.Namespace == namespace) || first == object.Namespace && first != ""
		return object.Name == name && (fits || first == "" && (namespace == "" || object.Namespace == namespace))
	}
	var found []*pipeline.Member
	for _, member := range members {
		if slices.ContainsFunc(member.Names(), matches) {
			found = append(found, member)
		}
	}
	var names []string
	for _, member := range found {
		if name := member.Named().String(); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	switch len(names) {
	case 0:
		return nil, fmt.Errorf("workload %s not found", named)
	case 1:
		return found, nil
	}
	return nil, fmt.Errorf("%s is ambiguous: it matches %s; use KIND/NAME and --namespace", named, strings.Join(names, " or "))
}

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
