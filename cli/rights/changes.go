package rights

import (
	"fmt"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/aclusage"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/internal/system/aclquery"
)

// changeJSON is one item of the JSON output of who-can --all and acl diff: a group of principals
// with identical permissions, or identical changes to them.
type changeJSON struct {
	Principals []string `json:"principals"`
	aclquery.Addresses
	Rights []permissionJSON `json:"rights"`
	// Inherits is true if the item of User:* applies to the names that nothing in Rights matches.
	Inherits bool `json:"inherits,omitempty"`
}

type permissionJSON struct {
	aclquery.Pattern
	// Operations is set by who-can. Gained and Lost are set by acl diff.
	Operations []string `json:"operations,omitempty"`
	Gained     []string `json:"gained,omitempty"`
	Lost       []string `json:"lost,omitempty"`
	// But lists the patterns that are excluded.
	But []aclquery.Pattern `json:"but,omitempty"`
	// Deletes is "topic" or "records" if Delete stands for only one of them.
	Deletes access.Deletion `json:"deletes,omitempty"`
	// Usage covers the operations in Lost. It is set by acl diff --prometheus.
	Usage []usageJSON `json:"usage,omitempty"`
}

type usageJSON struct {
	Operations []string `json:"operations"`
	aclusage.Answer
}

// namesOf returns the name of each operation in the set.
func namesOf(operations access.Operations) (names []string) {
	for one := range operations.Each() {
		names = append(names, one.String())
	}
	return names
}

// writeChanges prints permission changes. If whole is true, the changes are relative to no
// permissions and are printed as a plain list.
func (r *aclOptions) writeChanges(changes []access.Change, asJSON, whole bool) error {
	return r.writeMarked(aclusage.Unmarked(changes), asJSON, whole)
}

// writeMarked is writeChanges with the usage of the lost permissions.
func (r *aclOptions) writeMarked(changes []aclusage.Change, asJSON, whole bool) error {
	list := app.Array{To: r.Stdout, Opening: "[", Closing: "]\n"}
	for _, change := range changes {
		from := aclquery.Addresses{From: change.From.Only, NotFrom: change.From.But}
		if !asJSON {
			if err := r.printChange(change, from, whole); err != nil {
				return err
			}
			continue
		}
		item := changeJSON{Principals: change.Principals, Addresses: from, Rights: []permissionJSON{}, Inherits: change.Inherits}
		for i, one := range change.Rights {
			right := permissionJSON{Pattern: aclquery.PatternOf(one.On), Gained: namesOf(one.Gained), Lost: namesOf(one.Lost), Deletes: one.Deletes}
			if whole {
				right.Operations, right.Gained = right.Gained, nil
			}
			for _, but := range one.But {
				right.But = append(right.But, aclquery.PatternOf(but))
			}
			for _, part := range change.Lost[i] {
				right.Usage = append(right.Usage, usageJSON{namesOf(part.Operations), part.Answer})
			}
			item.Rights = append(item.Rights, right)
		}
		if err := list.Add(item); err != nil {
			return err
		}
	}
	if asJSON {
		return list.End()
	}
	return nil
}

func (r *aclOptions) printChange(change aclusage.Change, from aclquery.Addresses, whole bool) error {
	style, who := r.OutputStyle(), strs.Abbreviate(change.Principals)
	if where := from.String(); where != "" {
		who += ", " + where
	}
	if _, err := fmt.Fprintln(r.Stdout, style.Heading(who)); err != nil {
		return err
	}
	var rows [][]string
	for i, one := range change.Rights {
		rows = append(rows, permissionRows(one, change.Lost[i], whole)...)
	}
	switch {
	case change.Inherits:
		rows = append(rows, []string{"", "as " + access.Everybody, "all other resources"})
	case len(rows) == 0:
		rows = append(rows, []string{"", "nothing", ""})
	}
	return r.WriteTable(nil, rows)
}

// deletions explains a Delete that stands for only one of its two meanings.
var deletions = map[access.Deletion]string{
	access.DeletesTopic:   " (Delete on the cluster: topics, not records)",
	access.DeletesRecords: " (Delete: records only; Delete on the cluster covers the topic)",
}

func permissionRows(one access.Permission, lost []aclusage.Part, whole bool) (rows [][]string) {
	on := one.On.String()
	if len(one.But) > 0 {
		but := make([]string, len(one.But))
		for i := range but {
			but[i] = one.But[i].String()
		}
		on += ", except " + strs.Abbreviate(but)
	}
	add := func(mark string, operations access.Operations) {
		switch {
		case operations&access.Delete != 0:
			rows = append(rows, []string{mark, operationsOn(one.On, operations), on + deletions[one.Deletes]})
		case operations != 0:
			rows = append(rows, []string{mark, operationsOn(one.On, operations), on})
		}
	}
	if whole {
		add("", one.Gained)
	} else if add("+", one.Gained); lost == nil {
		add("-", one.Lost)
	}
	for _, part := range lost {
		add("-", part.Operations)
		rows[len(rows)-1] = append(rows[len(rows)-1], part.String())
	}
	if rows == nil {
		return [][]string{{"", "nothing", on}}
	}
	return rows
}

// operationsOn formats operations, using All if they are all that the resource type supports.
func operationsOn(on access.Pattern, operations access.Operations) string {
	if operations == on.Resource.Operations() {
		return access.All.String()
	}
	return operations.String()
}
