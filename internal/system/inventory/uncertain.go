package inventory

import (
	"errors"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
)

// MaxReasons limits the doubts and errors about single objects that are printed.
const MaxReasons = 10

// Limited shortens a long list of reasons, and counts the rest.
func Limited(reasons []error) []error {
	if len(reasons) <= MaxReasons {
		return reasons
	}
	return append(slices.Clone(reasons[:MaxReasons-1]), fmt.Errorf("and %d more reasons why the ACLs in force may differ", len(reasons)-MaxReasons+1))
}

// Finish completes a set once all sources are read. Unless the command weighs uncertain ACLs, they
// are an error.
func (sel *Selection) Finish(all *Set) error {
	if len(all.Uncertain) > 0 {
		certain := make(map[access.Binding]bool, len(all.Bindings))
		for _, b := range all.Bindings {
			certain[b] = true
		}
		var open []aclsource.Uncertain
		for _, group := range all.Uncertain {
			if group.ACLs = slices.DeleteFunc(slices.Clone(group.ACLs), func(b access.Binding) bool { return certain[b] }); len(group.ACLs) > 0 {
				open = append(open, group)
			}
		}
		all.Uncertain = open
	}
	if len(all.Uncertain) > 0 && !sel.Weighs {
		return unknownError("the ACLs in force are unknown", all.Uncertain)
	}
	for _, doubt := range Limited(all.Doubts) {
		sel.Notify(doubt)
	}
	return nil
}

func unknownError(what string, groups []aclsource.Uncertain) error {
	var reasons []error
	for _, group := range groups {
		reasons = append(reasons, group.Why)
	}
	return errors.Join(append(Limited(reasons), errors.New(what+aclsource.ListHint))...)
}

// Settle returns an error if an answer depends on which of the uncertain ACLs are in force. answer
// returns a text that is equal for equal answers.
func (set *Set) Settle(answer func(*Set) string) error {
	if len(set.Uncertain) == 0 {
		return nil
	}
	base := answer(set)
	differs := func(groups ...aclsource.Uncertain) bool {
		return slices.ContainsFunc(set.extremes(groups), func(extreme *Set) bool { return answer(extreme) != base })
	}
	if !differs(set.Uncertain...) {
		return nil
	}
	culprits := set.Uncertain
	if len(culprits) <= maxWeighed {
		if single := slices.DeleteFunc(slices.Clone(culprits), func(group aclsource.Uncertain) bool { return !differs(group) }); len(single) > 0 {
			culprits = single
		}
	}
	return unknownError("the answer depends on ACLs that may not be in force", culprits)
}

// maxWeighed limits the groups that are tried one by one, because each try builds an index.
const maxWeighed = 100

// Bystander is a principal that no client has.
const Bystander = "User:\x00"

// extremes returns the sets that allow the least and the most. Even an Allow ACL can take access
// away, because allow.everyone.if.no.acl.found opens only the resources without any ACL.
func (set *Set) extremes(groups []aclsource.Uncertain) []*Set {
	least, most := *set, *set
	least.Bindings, most.Bindings = slices.Clone(set.Bindings), slices.Clone(set.Bindings)
	for _, group := range groups {
		for _, b := range group.ACLs {
			if !b.Deny {
				most.Bindings = append(most.Bindings, b)
				b.Principal = Bystander
			}
			least.Bindings = append(least.Bindings, b)
		}
	}
	return []*Set{&least, &most}
}
