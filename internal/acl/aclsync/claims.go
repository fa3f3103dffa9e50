package aclsync

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// ControllerPrefix starts the default owner name of a Roles controller.
const ControllerPrefix = "k8s-"

// claims holds the ACLs that have a receipt: the owner's, another owner's, or one that MirrorMaker
// has copied from another Kafka cluster.
type claims struct {
	own, others, copied map[access.Binding]bool
	// otherOwners maps the names in the last two to their number.
	otherOwners map[string]int
}

// readClaims takes the receipts of a controller for copies if MirrorMaker could have copied all of
// them. A controller that really writes to this cluster always has another one; see markPresence.
func readClaims(current []access.Binding, owner string) claims {
	c := claims{map[access.Binding]bool{}, map[access.Binding]bool{}, map[access.Binding]bool{}, map[string]int{}}
	present := map[string]bool{}
	for _, b := range current {
		if _, by, ok := b.Claim(); ok && (!strings.HasPrefix(by, ControllerPrefix) || !isMirrored(b)) {
			present[by] = true
		}
	}
	for _, b := range current {
		switch claimed, by, ok := b.Claim(); {
		case !ok:
		case by == owner && owner != "":
			c.own[claimed] = true
		case present[by]:
			c.others[claimed] = true
			c.otherOwners[by]++
		default:
			c.copied[claimed] = true
			c.otherOwners[by]++
		}
	}
	return c
}

// isMirrored reports whether MirrorMaker's ACL sync can write such an ACL. It only copies those on
// literal topics, drops an Allow for Write, and turns one for All into Read.
func isMirrored(b access.Binding) bool {
	return b.Resource == access.Topic && !b.Prefixed && (b.Deny || b.Operation != access.Write && b.Operation != access.All)
}

// presence only exists as a receipt, which MirrorMaker does not copy. No topic can have its name.
var presence = access.Binding{
	Pattern: access.Pattern{Resource: access.Topic, Name: access.PartitionSeparator + "sluice"}, Principal: "Sluice:present", Host: access.Anywhere, Operation: access.Write,
}

// markPresence gives a controller the receipt for presence while its others look like copies.
// unwanted holds the owner's ACLs that are to be removed.
func (p *Plan) markPresence(unwanted map[access.Binding]bool) {
	if !strings.HasPrefix(p.options.Owner, ControllerPrefix) || p.options.Rejected[presence] != nil {
		return
	}
	isOwn := func(b access.Binding) bool { return p.current[b.Receipt(p.options.Owner)] }
	owned := slices.DeleteFunc(slices.Clone(p.wanted), func(b access.Binding) bool { return unwanted[b] || !isOwn(b) })
	for _, change := range p.Add {
		owned = append(owned, change.ACL)
	}
	if len(owned) == 0 || slices.ContainsFunc(owned, func(b access.Binding) bool { return !isMirrored(b) }) {
		return
	}
	if delete(unwanted, presence); !isOwn(presence) {
		p.Add = append(p.Add, Change{ACL: presence, Receipt: true})
		slices.SortFunc(p.Add, compareChanges)
	}
}

// Foreign returns the ACLs that outlive the owner's receipt once the plan is applied: those without
// that receipt, and those that another owner claims too.
func (p *Plan) Foreign() map[access.Binding]bool {
	after, foreign := p.After(), map[access.Binding]bool{}
	c := readClaims(after, p.options.Owner)
	for _, b := range after {
		if !b.IsReceipt() && (!c.own[b] || c.others[b]) {
			foreign[b] = true
		}
	}
	return foreign
}
