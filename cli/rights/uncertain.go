package rights

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
)

// maxReasons limits the doubts and errors about single objects that are printed.
const maxReasons = 10

func limited(reasons []error) []error {
	if len(reasons) <= maxReasons {
		return reasons
	}
	return append(slices.Clone(reasons[:maxReasons-1]), fmt.Errorf("and %d more reasons why the ACLs in force may differ", len(reasons)-maxReasons+1))
}

// finish completes a set once all sources are read. Unless the command weighs uncertain ACLs, they
// are an error.
func (r *aclOptions) finish(all *aclSet) error {
	if len(all.uncertain) > 0 {
		certain := make(map[access.Binding]bool, len(all.bindings))
		for _, b := range all.bindings {
			certain[b] = true
		}
		var open []aclsource.Uncertain
		for _, group := range all.uncertain {
			if group.ACLs = slices.DeleteFunc(slices.Clone(group.ACLs), func(b access.Binding) bool { return certain[b] }); len(group.ACLs) > 0 {
				open = append(open, group)
			}
		}
		all.uncertain = open
	}
	if len(all.uncertain) > 0 && !r.weighs {
		return unknownError("the ACLs in force are unknown", all.uncertain)
	}
	for _, doubt := range limited(all.doubts) {
		r.Warn(doubt)
	}
	return nil
}

func unknownError(what string, groups []aclsource.Uncertain) error {
	var reasons []error
	for _, group := range groups {
		reasons = append(reasons, group.Why)
	}
	return errors.Join(append(limited(reasons), errors.New(what+aclsource.ListHint))...)
}

// settle returns an error if an answer depends on which of the uncertain ACLs are in force. answer
// returns a text that is equal for equal answers.
func (g *aclSet) settle(answer func(*aclSet) string) error {
	if len(g.uncertain) == 0 {
		return nil
	}
	base := answer(g)
	differs := func(groups ...aclsource.Uncertain) bool {
		return slices.ContainsFunc(g.extremes(groups), func(extreme *aclSet) bool { return answer(extreme) != base })
	}
	if !differs(g.uncertain...) {
		return nil
	}
	culprits := g.uncertain
	if len(culprits) <= maxWeighed {
		if single := slices.DeleteFunc(slices.Clone(culprits), func(group aclsource.Uncertain) bool { return !differs(group) }); len(single) > 0 {
			culprits = single
		}
	}
	return unknownError("the answer depends on ACLs that may not be in force", culprits)
}

// maxWeighed limits the groups that are tried one by one, because each try builds an index.
const maxWeighed = 100

// bystander is a principal that no client has.
const bystander = "User:\x00"

// extremes returns the sets that allow the least and the most. Even an Allow ACL can take access
// away, because allow.everyone.if.no.acl.found opens only the resources without any ACL.
func (g *aclSet) extremes(groups []aclsource.Uncertain) []*aclSet {
	least, most := *g, *g
	least.bindings, most.bindings = slices.Clone(g.bindings), slices.Clone(g.bindings)
	for _, group := range groups {
		for _, b := range group.ACLs {
			if !b.Deny {
				most.bindings = append(most.bindings, b)
				b.Principal = bystander
			}
			least.bindings = append(least.bindings, b)
		}
	}
	return []*aclSet{&least, &most}
}

// settleAnswer returns an error if the answer of can-i depends on uncertain ACLs.
func (q *canIOptions) settleAnswer(all *aclSet, principal string, request access.Request) error {
	who := access.Requester{Principal: principal, Host: q.host}
	if q.host == "" && all.proxied {
		who.Host = pods.ProxyAddress
	}
	return all.settle(func(variant *aclSet) string {
		index := variant.index()
		return fmt.Sprint(access.Allowed(index.Checks(who, request)), who.Host == "" && index.DecidingHost(principal, request) != "")
	})
}

// loadToList loads the ACLs for who-can. It fails if the principals that meet a requirement depend on
// uncertain ACLs.
func (r *aclOptions) loadToList(ctx context.Context, need access.Requirement) (*aclSet, error) {
	r.weighs = true
	all, err := r.load(ctx)
	if err != nil {
		return nil, err
	}
	r.printWarnings(all)
	err = all.settle(func(variant *aclSet) string {
		var holders strings.Builder
		index := variant.index()
		partitionsOf := index.GrantedPartitions(need)
		for _, one := range index.Holders(need) {
			var partitions []int32
			if !one.Allowed {
				partitions = partitionsOf(one.Principal)
			}
			if one.Principal != bystander && (one.Allowed || one.By != nil || partitions != nil) {
				fmt.Fprintln(&holders, one.Principal, one.Allowed, one.From, partitions, restsOnGrant(need, one.Decision))
			}
		}
		return holders.String()
	})
	return all, err
}
