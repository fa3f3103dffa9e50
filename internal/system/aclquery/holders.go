package aclquery

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/kafka/aclhost"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

// Holder is one item of the JSON output of who-can.
type Holder struct {
	Principal string `json:"principal"`
	Allowed   bool   `json:"allowed"`
	Reason    string `json:"reason"`
	Addresses
	// Partitions lists those that grants allow, if the whole topic is not allowed.
	Partitions []int32 `json:"partitions,omitempty"`
	// Unknown is true if the principal is allowed only if the brokers have partition ACLs on, and the
	// input does not show that, or if the user may not see its ACLs.
	Unknown bool `json:"unknown,omitempty"`
}

// Addresses restricts an entry to client addresses. If both fields are empty, it applies to all.
type Addresses struct {
	From    []string `json:"from,omitempty"`
	NotFrom []string `json:"notFrom,omitempty"`
}

func (a Addresses) String() string {
	switch {
	case a.From != nil && a.NotFrom != nil:
		return "only from " + strings.Join(a.From, ", ") + ", and not from " + strings.Join(a.NotFrom, ", ")
	case a.From != nil:
		return "only from " + strings.Join(a.From, ", ")
	case a.NotFrom != nil:
		return "not from " + strings.Join(a.NotFrom, ", ")
	default:
		return ""
	}
}

// WhoCan returns the principals that may make a request, and those whose ACLs concern it. It fails if they depend
// on uncertain ACLs.
func (q *Question) WhoCan(ctx context.Context, all *inventory.Set, request access.Request) ([]Holder, error) {
	q.PrintWarnings(all)
	needs := slices.Clone(request.Needs)
	if request.Client { // a Deny on Describe stops a client too
		for _, need := range request.Needs {
			needs = append(needs, access.Requirement{Operation: access.Describe, Pattern: need.Pattern})
		}
	}
	err := all.Settle(func(variant *inventory.Set) string {
		var holders strings.Builder
		for _, need := range needs {
			describeHolders(&holders, variant.Index(), need)
		}
		return holders.String()
	})
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(request.Needs, func(need access.Requirement) bool { return all.HasGrantFor(need, "") }) {
		q.WarnOfSupport(all.Partitions)
	}
	q.warnOfAssumptions(all)
	items := markHidden(all, request, holdersOfRequest(all, request))
	q.warnOfConnect(ctx, all, request, items)
	return items, nil
}

// warnOfAssumptions qualifies a list that has the permissions of Roles.
func (q *Question) warnOfAssumptions(all *inventory.Set) {
	for _, clause := range all.Assumptions(func(*access.Index) bool { return false }) {
		q.Notify(errors.New("assuming that " + clause))
	}
}

// holdersOf returns the items of who-can.
func holdersOf(g *inventory.Set, need access.Requirement) (items []Holder) {
	index := g.Index()
	partitionsOf := index.GrantedPartitions(need)
	for _, one := range index.Holders(need) {
		item := Holder{Principal: one.Principal, Allowed: one.Allowed, Reason: explainDecision(need, one.Decision), Addresses: Addresses{one.From.Only, one.From.But}}
		if !one.Allowed || one.From.Only != nil {
			item.Partitions = partitionsOf(one.Principal)
		}
		switch {
		case item.Partitions != nil && one.Allowed:
			item.Reason += "; from other addresses " + onlyPartitions(item.Partitions, g.Partitions)
		case item.Partitions != nil:
			item.Reason = onlyPartitions(item.Partitions, g.Partitions)
		case !g.Partitions.On && inventory.RestsOnGrant(need, one.Decision):
			item.Allowed, item.Unknown, item.Reason = false, true, item.Reason+ifPartitionACLs
		case one.Allowed && one.Through == 0 && one.From.Only == nil && lacksDescribe(index, access.Requester{Principal: one.Principal}, need):
			item.Reason += "; Describe is denied, which stops only ordinary clients"
		}
		items = append(items, item)
	}
	return items
}

// describeHolders writes a text that is equal for equal answers.
func describeHolders(to *strings.Builder, index *access.Index, need access.Requirement) {
	partitionsOf := index.GrantedPartitions(need)
	for _, one := range index.Holders(need) {
		var partitions []int32
		if !one.Allowed {
			partitions = partitionsOf(one.Principal)
		}
		if one.Principal != inventory.Bystander && (one.Allowed || one.By != nil || partitions != nil) {
			fmt.Fprintln(to, need, one.Principal, one.Allowed, one.From, partitions, inventory.RestsOnGrant(need, one.Decision))
		}
	}
}

// holdersOfRequest returns the items of who-can. A principal is allowed if can-i would say yes.
func holdersOfRequest(all *inventory.Set, request access.Request) (items []Holder) {
	if len(request.Needs) == 1 && !request.Client {
		return holdersOf(all, request.Needs[0])
	}
	var principals []string
	byNeed := make([]map[string]Holder, len(request.Needs))
	for i, need := range request.Needs {
		byNeed[i] = map[string]Holder{}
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
	var others []Holder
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
func markHidden(all *inventory.Set, request access.Request, items []Holder) []Holder {
	decides := all.Decides(request)
	for i := range items {
		if item := &items[i]; !decides(item.Principal) {
			reason := "unknown: " + all.Hidden.Error()
			if item.Allowed || item.Partitions != nil {
				reason = item.Reason + ", but otherwise " + reason
			}
			*item = Holder{Principal: item.Principal, Unknown: true, Reason: reason}
		}
	}
	return items
}

func sortedSet(texts []string) []string {
	slices.Sort(texts)
	return slices.Compact(texts)
}

// holderFor decides a request from each of the addresses that ACLs name, and from all others.
func holderFor(index *access.Index, principal string, request access.Request, hosts []string) Holder {
	from := func(host string) []access.Check {
		return index.Checks(access.Requester{Principal: principal, Host: host}, request)
	}
	item, checks := Holder{Principal: principal}, from("")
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
