package rights

import (
	"cmp"
	"context"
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
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/surroundings"
)

func (r *diffOptions) diff(ctx context.Context, arguments []string, asJSON bool) error {
	switch live := r.brokers.given(); {
	case live && len(arguments) != 1:
		return errors.New("with --live or --bootstrap, specify exactly one set of ACLs to compare with the broker's")
	case !live && len(arguments) != 2:
		return errors.New("specify two sets of ACLs: OLD and NEW")
	case !live && arguments[0] == app.StandardInput && arguments[1] == app.StandardInput:
		return errors.New("standard input can be read only once; save one of the two sets to a file")
	}
	r.Writes = true // it is the gate before they are applied
	client, err := r.counters()
	if err != nil {
		return err
	}
	before, err := r.read(ctx, arguments[:1], false)
	if err != nil {
		return err
	}
	after, err := r.read(ctx, arguments[1:], r.brokers.given())
	if err == nil && client != nil {
		err = r.readTraffic(ctx, client, before, after)
	}
	if err != nil {
		return err
	}
	return r.compare(before, after, asJSON)
}

// compare prints the differences. It reports none only if nothing that is unknown could be one.
func (r *diffOptions) compare(before, after *inventory.Set, asJSON bool) error {
	if before.Open() != after.Open() && before.Configured && after.Configured {
		return r.reportSwitch(before, after, asJSON)
	}
	if (before.Undecided != nil || after.Undecided != nil) && !r.ACLsOnly {
		return fmt.Errorf("%w, or pass --acls-only", cmp.Or(after.Undecided, before.Undecided))
	}
	unknown := r.incomparable(before, after)
	if !before.Configured {
		before.Config = after.Config
	} else if !after.Configured {
		after.Config = before.Config
	}
	unknown = append(unknown, r.alignSupport(before, after)...)
	changes := r.changes(before.Index(), after.Index())
	if before.Declared && after.Declared { // a listing cannot have these
		changes = append(changes, r.changes(restapi.Index(before.REST), restapi.Index(after.REST))...)
	}
	settings := changedSettings(before, after)
	if len(changes)+len(settings) == 0 && len(unknown) > 0 {
		return errors.Join(append(inventory.Limited(unknown), errors.New("the ACLs that could be read give the same permissions, but other differences cannot be ruled out"))...)
	}
	if err := r.writeMarked(changes, asJSON, false); err != nil {
		return err
	}
	if len(changes)+len(settings) == 0 {
		return nil
	}
	incomplete := len(unknown) > 0 || changesAuthorizer(before, after)
	for _, note := range slices.Concat(settings, inventory.Limited(slices.DeleteFunc(unknown, isPrinted)), inventory.Limited(retained(before, after))) {
		r.Warn(note)
	}
	return r.conclude(changes, incomplete)
}

// alignSupport gives a side that does not show whether partition ACLs are on the support of the
// other, and prints what qualifies the grants that differ. It returns what may differ unseen.
func (r *aclOptions) alignSupport(before, after *inventory.Set) (reasons []error) {
	for _, sides := range [][2]*inventory.Set{{before, after}, {after, before}} {
		switch one, other := sides[0], sides[1]; {
		case one.Partitions.Known():
		case !one.Described && (other.Partitions.On || one.Partitions.Why == ""):
			one.Partitions = other.Partitions
		case one.HasPartitionGrants() && other.Described && one.Partitions != other.Partitions:
			reasons = append(reasons, one.Partitions.Doubt())
		}
	}
	switched := before.Partitions.Answer() != after.Partitions.Answer() && after.HasPartitionGrants()
	if reasons == nil && (switched || touchesGrants(before.Bindings, after.Bindings)) {
		r.warnOfSupport(after.Partitions)
	}
	return reasons
}

// reportSwitch prints the effect of turning authorization on or off.
func (r *diffOptions) reportSwitch(before, after *inventory.Set, asJSON bool) error {
	everything := access.New(nil, access.Config{AllowIfNone: true})
	note := errors.New("authorization is turned off: without an authorizer, every client may do everything")
	var changes []aclusage.Change
	if before.Open() {
		note = errors.New("authorization is turned on: until now, every client could do everything")
	}
	switch {
	case before.Undecided == nil:
		changes = r.changes(before.Index(), everything)
	case after.Undecided == nil:
		changes = r.changes(everything, after.Index())
	}
	if err := r.writeMarked(changes, asJSON, false); err != nil {
		return err
	}
	r.Warn(note)
	return r.conclude(changes, before.Open())
}

// changedSettings lists the authorizer settings that differ, whether or not a permission changes yet.
func changedSettings(before, after *inventory.Set) (notes []error) {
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
		notes = append(notes, fmt.Errorf("super.users changes for %s", inventory.Abbreviate(changed)))
	}
	return notes
}

func changesAuthorizer(before, after *inventory.Set) bool {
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
func (r *aclOptions) incomparable(before, after *inventory.Set) (reasons []error) {
	if len(before.Doubts)+len(after.Doubts) > 0 {
		reasons = append(reasons, errDoubts)
	}
	if before.Declared && after.Declared {
		for _, removal := range difference(before.RemovalTexts(), after.RemovalTexts()) {
			reasons = append(reasons, fmt.Errorf("only one side removes %s, which the brokers may have although no object declares it", removal))
		}
	}
	if r.ACLsOnly {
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
		for _, unknown := range inventory.Limited(settings) {
			r.Warn(unknown)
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
func retained(before, after *inventory.Set) (notes []error) {
	if !after.Declared {
		return nil
	}
	dropped, removals := map[access.Binding]bool{}, after.Removals()
	for _, b := range inventory.Without(before.Bindings, after.Bindings) {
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
