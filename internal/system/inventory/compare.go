package inventory

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/internal/acl/aclusage"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/surroundings"
)

// Difference is what changes between two sets of ACLs.
type Difference struct {
	// Changes holds the permissions that are gained and lost.
	Changes []aclusage.Change
	// Differs is true if there is one, or if an authorizer setting changes. Incomplete is true if more may be
	// lost than Changes shows.
	Differs, Incomplete bool
	// Notes explain what else differs, or may.
	Notes []error
}

// ErrSameAsRead is part of the error of a comparison that finds no difference, and has doubts.
var ErrSameAsRead = errors.New("the ACLs that could be read give the same permissions, but other differences cannot be ruled out")

// Compare returns the difference between two sets. It reports none only if nothing that is unknown could be one.
// traffic marks the permissions that are lost, and may be nil.
func (sel *Selection) Compare(before, after *Set, traffic *aclusage.Traffic) (*Difference, error) {
	changes := func(before, after *access.Index) []aclusage.Change {
		if traffic == nil {
			return aclusage.Unmarked(access.Compare(before, after))
		}
		return traffic.Compare(before, after)
	}
	if before.Open() != after.Open() && before.Configured && after.Configured {
		return compareSwitch(before, after, changes), nil
	}
	if (before.Undecided != nil || after.Undecided != nil) && !sel.ACLsOnly {
		return nil, fmt.Errorf("%w, or pass --acls-only", cmp.Or(after.Undecided, before.Undecided))
	}
	before, after = new(*before), new(*after)
	unknown := sel.incomparable(before, after)
	if !before.Configured {
		before.Config = after.Config
	} else if !after.Configured {
		after.Config = before.Config
	}
	unknown = append(unknown, sel.alignSupport(before, after)...)
	d := &Difference{Changes: changes(before.Index(), after.Index()), Incomplete: len(unknown) > 0 || changesAuthorizer(before, after)}
	if before.Declared && after.Declared { // a listing cannot have these
		d.Changes = append(d.Changes, changes(restapi.Index(before.REST), restapi.Index(after.REST))...)
	}
	settings := changedSettings(before, after)
	switch d.Differs = len(d.Changes)+len(settings) > 0; {
	case d.Differs:
		d.Notes = slices.Concat(settings, Limited(slices.DeleteFunc(unknown, isPrinted)), Limited(retained(before, after)))
		if why := after.Management.Why; why != nil && after.hasRoles && !slices.Contains(unknown, why) {
			d.Notes = append(d.Notes, fmt.Errorf("this counts the Roles as declared, but %w", why))
		}
	case len(unknown) > 0:
		return nil, errors.Join(append(Limited(unknown), ErrSameAsRead)...)
	}
	return d, nil
}

// compareSwitch returns the effect of turning authorization on or off.
func compareSwitch(before, after *Set, changes func(before, after *access.Index) []aclusage.Change) *Difference {
	d := &Difference{Differs: true, Incomplete: before.Open(), Notes: []error{errors.New("authorization is turned off: without an authorizer, every client may do everything")}}
	if before.Open() {
		d.Notes[0] = errors.New("authorization is turned on: until now, every client could do everything")
	}
	switch everything := access.New(nil, access.Config{AllowIfNone: true}); {
	case before.Undecided == nil:
		d.Changes = changes(before.Index(), everything)
	case after.Undecided == nil:
		d.Changes = changes(everything, after.Index())
	}
	return d
}

// SameACLs reports whether two inventories share all objects that the ACLs and the brokers' config come from.
func (inv *Inventory) SameACLs(other *Inventory) bool {
	return slices.Equal(inv.aclReadings, other.aclReadings)
}

// alignSupport gives a side that does not show whether partition ACLs are on the support of the
// other, and prints what qualifies the grants that differ. It returns what may differ unseen.
func (sel *Selection) alignSupport(before, after *Set) (reasons []error) {
	for _, sides := range [][2]*Set{{before, after}, {after, before}} {
		switch one, other := sides[0], sides[1]; {
		case one.Partitions.Known():
		case !one.Described && (other.Partitions.On || one.Partitions.Why == ""):
			one.Partitions = other.Partitions
		case one.HasPartitionGrants() && other.Described && one.Partitions != other.Partitions:
			reasons = append(reasons, one.Partitions.Doubt())
		}
	}
	switched := before.Partitions.Answer() != after.Partitions.Answer() && after.HasPartitionGrants()
	if reasons == nil && (switched || TouchesGrants(before.Bindings, after.Bindings)) {
		sel.WarnOfSupport(after.Partitions)
	}
	return reasons
}

// changedSettings lists the authorizer settings that differ, whether or not a permission changes yet.
func changedSettings(before, after *Set) (notes []error) {
	if !before.Configured || !after.Configured {
		return nil
	}
	if changesAuthorizer(before, after) {
		notes = append(notes, fmt.Errorf("the authorizer changes from %s to %s", before.Authorizer, after.Authorizer))
	}
	if was, is := before.Partitions, after.Partitions; was.Off && is.On {
		notes = append(notes, errors.New("partition ACLs are turned on"))
	} else if was.On && is.Off {
		notes = append(notes, errors.New("partition ACLs are turned off"))
	}
	if len(before.Unseen)+len(after.Unseen) > 0 {
		return notes
	}
	if before.Config.AllowIfNone != after.Config.AllowIfNone {
		notes = append(notes, fmt.Errorf("allow.everyone.if.no.acl.found changes to %t", after.Config.AllowIfNone))
	}
	if changed := difference(before.Config.SuperUsers, after.Config.SuperUsers); len(changed) > 0 {
		notes = append(notes, fmt.Errorf("super.users changes for %s", strs.Abbreviate(changed)))
	}
	return notes
}

func changesAuthorizer(before, after *Set) bool {
	return before.Authorizer != after.Authorizer && before.Authorizer != "" && after.Authorizer != ""
}

// difference returns the sorted texts that are in only one of two lists.
func difference(before, after []string) []string {
	sides := map[string]int{}
	for side, texts := range [][]string{before, after} {
		for _, text := range texts {
			sides[text] |= 1 << side
		}
	}
	maps.DeleteFunc(sides, func(_ string, in int) bool { return in == 1|2 })
	return slices.Sorted(maps.Keys(sides))
}

var errDoubts = errors.New("the ACLs in force may differ from those that were read, as the warnings explain")

func isPrinted(err error) bool { return errors.Is(err, errDoubts) }

// incomparable lists what may differ between two sets although their ACLs do not.
func (sel *Selection) incomparable(before, after *Set) (reasons []error) {
	if len(before.Doubts)+len(after.Doubts) > 0 {
		reasons = append(reasons, errDoubts)
	}
	if before.Declared && after.Declared {
		for _, removal := range difference(before.RemovalTexts(), after.RemovalTexts()) {
			reasons = append(reasons, fmt.Errorf("only one side removes %s, which the brokers may have although no object declares it", removal))
		}
	}
	if before.Management.naming == nil && after.Management.naming != nil {
		reasons = append(reasons, after.Management.Why)
	}
	if was, is := before.kafkaNamespace, after.kafkaNamespace; was != is && was != "" && is != "" {
		reasons = append(reasons, fmt.Errorf("the Roles are for Kafka clusters in different namespaces, %s and %s; select one with --cluster NAMESPACE/NAME", was, is))
	}
	if sel.ACLsOnly {
		return reasons
	}
	const skip = "; pass --acls-only to compare the ACLs alone"
	var settings []error
	if before.Described || after.Described {
		settings = slices.CompactFunc(slices.Concat(before.Unseen, after.Unseen), func(a, b error) bool { return a.Error() == b.Error() })
	}
	if before.Described && !after.Configured || after.Described && !before.Configured {
		settings = append(settings, errors.New("only one side has the brokers' config, so the authorizer and super.users cannot be compared"+skip))
	}
	if !before.Declared || !after.Declared {
		// A listing never has these settings, so comparing with one is a question about the ACLs.
		for _, unknown := range Limited(settings) {
			sel.Notify(unknown)
		}
		return reasons
	}
	reasons = append(reasons, settings...)
	if before.Cluster != after.Cluster && before.Cluster != "" && after.Cluster != "" {
		reasons = append(reasons, fmt.Errorf("the ACLs are for different Kafka clusters, %s and %s%s", before.Cluster, after.Cluster, skip))
	}
	if changed := difference(before.Settings(), after.Settings()); len(changed) > 0 {
		reasons = append(reasons, fmt.Errorf("only one side has %.120q, and no broker is seen to use it%s", changed[0], skip))
	}
	return reasons
}

// retained explains which of the ACLs that are no longer declared stay on the brokers.
func retained(before, after *Set) (notes []error) {
	if !after.Declared {
		return nil
	}
	dropped, removals := map[access.Binding]bool{}, after.Removals()
	for _, b := range Without(before.Bindings, after.Bindings) {
		dropped[b] = !slices.ContainsFunc(removals, func(removal aclsource.Removal) bool { return removal.Matches(b) })
	}
	for _, object := range before.Objects {
		i := slices.IndexFunc(object.ACLs, func(b access.Binding) bool { return dropped[b] })
		if i < 0 {
			continue
		}
		group, _, _ := strings.Cut(object.Object.APIVersion, "/")
		switch {
		case group == surroundings.KoperatorUser.Group && slices.ContainsFunc(after.Objects, func(other *objects.ACLSource) bool { return other.Object == object.Object }):
			notes = append(notes, fmt.Errorf("%s: Koperator does not delete the ACLs of a removed grant, so %s until you remove that ACL from the brokers", object.Object, object.ACLs[i]))
		case object.Principal == "" && object.Conditions.Member == "" && !object.Conditions.Reconciled:
			notes = append(notes, fmt.Errorf("%s: dropping a kafka-acls command does not undo it, so %s until you remove that ACL from the brokers", object.Object, object.ACLs[i]))
		}
	}
	return notes
}

// TouchesGrants reports whether an ACL that only one of two sets has is a partition grant, or covers one.
func TouchesGrants(before, after []access.Binding) bool {
	grants := slices.DeleteFunc(slices.Concat(before, after), func(b access.Binding) bool { return !IsPartitionGrant(b) })
	if len(grants) == 0 {
		return false
	}
	changed := slices.DeleteFunc(slices.Concat(Without(before, after), Without(after, before)), access.Binding.IsReceipt)
	return slices.ContainsFunc(changed, func(b access.Binding) bool {
		return slices.ContainsFunc(grants, func(grant access.Binding) bool { return b.Covers(grant.Pattern) })
	})
}
