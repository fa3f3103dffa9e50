package rbacsync

import (
	"cmp"
	"maps"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
)

// This file shows an owner all access to its names, from any namespace.

// Limits on the permissions that an owner sees from one namespace. That for other teams is lower, because
// one with a wide delegation can add to the status of every owner.
const (
	maxShownACLs = 4000
	maxOtherACLs = 500
)

// addAccess sets the permissions on the names that each namespace owns.
func (t *teams) addAccess(s *state, actual []access.Binding, origins map[access.Binding][]*kafkaroles.Object) {
	grantors := map[access.Binding][]string{}
	for _, b := range actual {
		if b.Validate() == nil {
			grantors[b] = namespacesOf(origins[b])
		}
	}
	for _, outcome := range s.Outcomes {
		for _, b := range outcome.REST {
			if !slices.Contains(grantors[b], outcome.Object.Namespace) {
				grantors[b] = append(grantors[b], outcome.Object.Namespace)
			}
		}
	}
	var byPattern [][]access.Binding
	for _, b := range slices.SortedFunc(maps.Keys(grantors), access.Binding.Compare) {
		if last := len(byPattern) - 1; last >= 0 && byPattern[last][0].Pattern == b.Pattern {
			byPattern[last] = append(byPattern[last], b)
		} else {
			byPattern = append(byPattern, []access.Binding{b})
		}
	}
	for namespace, entry := range t.entries {
		owned := s.Delegations.Owned(namespace)
		for _, p := range owned {
			entry.Owned = append(entry.Owned, teamstatus.NamesOf(p))
		}
		entry.Access = byGrantor(actingOn(owned, byPattern), grantors, namespace, entry.Namespace)
	}
}

// actingOn returns the ACLs that apply to some of the names. Create and Delete on the cluster apply to all
// topics, and some administrative paths to all subjects, including those of topics.
func actingOn(names []access.Pattern, byPattern [][]access.Binding) (all []access.Binding) {
	if len(names) == 0 {
		return nil
	}
	hasTopics := slices.ContainsFunc(names, func(p access.Pattern) bool { return p.Resource == access.Topic })
	for _, acls := range byPattern {
		if on := acls[0].Pattern; on.Resource == access.Cluster && hasTopics {
			all = append(all, slices.DeleteFunc(slices.Clone(acls), func(b access.Binding) bool { return b.Operation&(access.Create|access.Delete|access.All) == 0 })...)
		} else if on.Resource == restapi.AdminPath && restapi.ReachesNames(on) || slices.ContainsFunc(names, func(p access.Pattern) bool { return p.Resource == on.Resource && kafkaroles.Overlap(p, on) }) {
			all = append(all, acls...)
		}
	}
	return all
}

func byGrantor(acls []access.Binding, grantors map[access.Binding][]string, owner, kafka string) []teamstatus.Grants {
	all := map[string]teamstatus.Grants{}
	for _, b := range acls {
		namespaces := grantors[b]
		if len(namespaces) == 0 {
			namespaces = []string{""}
		}
		for _, namespace := range namespaces {
			limit, one := maxOtherACLs, all[namespace]
			if namespace == owner || namespace == kafka || namespace == "" {
				limit = maxShownACLs
			}
			if one.Namespace = namespace; len(one.ACLs) < limit {
				one.ACLs = append(one.ACLs, teamstatus.ACL(b))
			} else {
				one.Omitted++
			}
			all[namespace] = one
		}
	}
	return slices.SortedFunc(maps.Values(all), func(a, b teamstatus.Grants) int { return cmp.Compare(a.Namespace, b.Namespace) })
}
