package rights

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/kafka/aclhost"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

// holdersOfRequest returns the items of who-can. A principal is allowed if can-i would say yes.
func holdersOfRequest(all *inventory.Set, request access.Request) (items []holder) {
	if len(request.Needs) == 1 && !request.Client {
		return holdersOf(all, request.Needs[0])
	}
	var principals []string
	byNeed := make([]map[string]holder, len(request.Needs))
	for i, need := range request.Needs {
		byNeed[i] = map[string]holder{}
		for _, one := range holdersOf(all, need) {
			byNeed[i][one.Principal], principals = one, append(principals, one.Principal)
		}
	}
	hosts := map[string][]string{}
	for _, b := range all.Bindings {
		if b.Host != access.Anywhere {
			hosts[b.Principal] = append(hosts[b.Principal], b.Host)
		}
	}
	index := all.Index()
	var others []holder
	for _, principal := range sortedSet(principals) {
		item := holderFor(index, principal, request, aclhost.Representatives(slices.Concat(hosts[principal], hosts[access.Everybody])))
		for _, holders := range byNeed {
			one, listed := holders[principal]
			if !listed {
				one = holders[access.Everybody]
			}
			if one.Unknown && item.Allowed {
				item.Allowed, item.Unknown, item.Reason = false, true, item.Reason+ifPartitionACLs
			} else if one.Partitions != nil && !one.Allowed {
				item.Partitions, item.Reason = one.Partitions, one.Reason
			}
		}
		if item.Allowed {
			items = append(items, item)
		} else {
			others = append(others, item)
		}
	}
	return append(items, others...)
}

// markHidden makes the items unknown that ACLs which the user may not see could change.
func markHidden(all *inventory.Set, request access.Request, items []holder) []holder {
	decides := all.Decides(request)
	for i := range items {
		if item := &items[i]; !decides(item.Principal) {
			reason := "unknown: " + all.Hidden.Error()
			if item.Allowed || item.Partitions != nil {
				reason = item.Reason + ", but otherwise " + reason
			}
			*item = holder{Principal: item.Principal, Unknown: true, Reason: reason}
		}
	}
	return items
}

func sortedSet(texts []string) []string {
	slices.Sort(texts)
	return slices.Compact(texts)
}

// holderFor decides a request from each of the addresses that ACLs name, and from all others.
func holderFor(index *access.Index, principal string, request access.Request, hosts []string) holder {
	from := func(host string) []access.Check {
		return index.Checks(access.Requester{Principal: principal, Host: host}, request)
	}
	item, checks := holder{Principal: principal}, from("")
	item.From, item.NotFrom = aclhost.Split(hosts, func(host string) bool { return access.Allowed(from(host)) })
	if !access.Allowed(checks) && item.From != nil {
		checks = from(item.From[len(item.From)-1])
	}
	item.Allowed = access.Allowed(checks)
	var reasons []string
	for _, check := range checks {
		if check.Allowed != item.Allowed {
			continue
		}
		text := explainDecision(check.Requirement, check.Decision)
		if len(checks) > 1 && check.Why != access.SuperUser {
			text = check.Operation.String() + " " + check.Resource.Word() + ": " + text
		}
		reasons = append(reasons, text)
	}
	item.Reason = strings.Join(slices.Compact(reasons), "; ")
	return item
}
