package aclsource

import (
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
)

// Declaration is one object of a Kafka cluster. Where names it in messages.
type Declaration struct {
	Where string
	ACLs  []access.Binding
	*Conditions
}

// InForce combines the objects of a cluster. An ACL is certain if one object adds it and no other can
// have removed it since.
func InForce(all []Declaration) (certain []access.Binding, uncertain []Uncertain) {
	var removers []*Declaration
	for i := range all {
		if len(all[i].Removals) > 0 {
			removers = append(removers, &all[i])
		}
	}
	for i := range all {
		d := &all[i]
		var groups []Uncertain
		for _, group := range append([]Uncertain{{ACLs: d.ACLs}}, d.Uncertain...) {
			for _, b := range group.ACLs {
				gone, why := d.fate(b, removers)
				switch {
				case gone:
				case group.Why != nil:
					groups = addUncertain(groups, b, group.Why)
				case why != nil:
					groups = addUncertain(groups, b, why)
				default:
					certain = append(certain, b)
				}
			}
		}
		for _, group := range groups {
			uncertain = append(uncertain, Uncertain{group.ACLs, fmt.Errorf("%s: %w", d.Where, group.Why)})
		}
	}
	return certain, uncertain
}

// fate reports whether another object has removed an ACL of d, or else why it may have.
func (d *Declaration) fate(b access.Binding, removers []*Declaration) (gone bool, why error) {
	if d.Reconciled {
		return false, nil
	}
	for _, other := range removers {
		if other == d || other.endsBefore(d) {
			continue
		}
		for i := range other.Removals {
			switch removal := &other.Removals[i]; {
			case !removal.Matches(b) || slices.Contains(other.ACLs, b): // it adds the ACL again
			case removal.Unsure == nil && d.endsBefore(other):
				return true, nil
			default:
				why = fmt.Errorf("%s removes some of its ACLs, and may run before or after it", other.Where)
			}
		}
	}
	return false, why
}

// endsBefore relies on the API server writing all times in UTC, so that they sort as text.
func (d *Declaration) endsBefore(other *Declaration) bool {
	return d.Finished != "" && other.Started != "" && d.Finished < other.Started
}
