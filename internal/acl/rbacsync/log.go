package rbacsync

import (
	"fmt"
	"maps"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/aclsync"
)

// maxLogged is the number of added or removed ACLs that a round logs one by one.
const maxLogged = 200

func (r *reconciler) logPlan(plan *aclsync.Plan) {
	if owners := slices.Sorted(maps.Keys(plan.OtherOwners)); fmt.Sprint(owners) != r.logged.owners {
		r.logged.owners = fmt.Sprint(owners)
		r.log.Info("only ACLs with this owner's receipt are removed", "owner", r.owner, "otherOwners", owners)
	}
	rejected := slices.SortedFunc(maps.Keys(plan.Rejected), access.Binding.Compare)
	for _, b := range rejected[:min(len(rejected), maxLogged)] {
		r.log.Warn("rejected", "acl", b.String(), "error", plan.Rejected[b])
	}
	if r.options.Shadow {
		summary := fingerprint(plan.Add, plan.Remove)
		if summary == r.logged.shadow {
			return
		}
		r.logged.shadow = summary
	}
	if plan.Empty() {
		return
	}
	r.log.Info("changed ACLs", "added", len(plan.Add), "removed", len(plan.Remove), "shadow", r.options.Shadow)
	for message, changes := range map[string][]aclsync.Change{"added": plan.Add, "removed": plan.Remove} {
		for _, change := range changes[:min(len(changes), maxLogged)] {
			r.log.Info(message, "acl", change.ACL.String(), "onlyReceipt", !change.Itself, "shadow", r.options.Shadow)
		}
	}
}
