package aclusage

import (
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
)

// Change is a change of permissions with the usage of those that are lost.
type Change struct {
	access.Change
	// Lost has the answers for each of Rights.
	Lost [][]Part
}

// Unmarked returns the changes without usage.
func Unmarked(changes []access.Change) (all []Change) {
	for _, change := range changes {
		all = append(all, Change{change, make([][]Part, len(change.Rights))})
	}
	return all
}

// Compare is like access.Compare, but splits a group of principals whose usage differs.
func (t *Traffic) Compare(before, after *access.Index) (all []Change) {
	for _, change := range access.Compare(before, after) {
		questions, alike := questionsOf(change), map[string]int{}
		for _, principal := range change.Principals {
			one := Change{Change: change}
			for i, q := range questions {
				if q.Principal, q.ACLs = principal, before; principal == access.Everybody {
					q.Kept = after // some principals have ACLs of their own
				}
				one.Lost = append(one.Lost, t.askEach(&q, change.Rights[i].Lost))
			}
			key := fmt.Sprintf("%#v", one.Lost)
			if _, ok := alike[key]; !ok {
				one.Principals = nil
				alike[key], all = len(all), append(all, one)
			}
			all[alike[key]].Principals = append(all[alike[key]].Principals, principal)
		}
	}
	return all
}

// questionsOf returns the resources and addresses of each permission in a change.
func questionsOf(change access.Change) (all []Question) {
	for i, right := range change.Rights {
		q := Question{On: right.On, Except: slices.Clone(right.But), SomeHosts: len(change.From.Only)+len(change.From.But) > 0}
		if len(change.From.Only) > 0 {
			q.Host = change.From.Only[0]
		}
		// The permissions that take precedence follow directly.
		for _, inner := range change.Rights[i+1:] {
			if !right.On.Covers(inner.On) {
				break
			}
			q.Except = append(q.Except, inner.On)
		}
		all = append(all, q)
	}
	return all
}
