package objects

import (
	"cmp"
	"context"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
)

// maxACLs bounds the ACLs of one object.
const maxACLs = 512

// finishACLs finds out what takes a look at all of them, or beyond.
func finishACLs(ctx context.Context, all []*acl, around surroundings.Surroundings) []facts.Instance {
	all = all[:min(len(all), maxACLs)]
	subjects := make([]facts.Instance, len(all))
	index := indexOf(all)
	seen := map[access.Binding]bool{}
	for i, a := range all {
		subjects[i] = a
		a.inMesh = mesh.OfNamespace(ctx, a.Name.Namespace, around)
		a.accounts = accountsOf(ctx, a, around)
		a.exists = a.isThere(ctx, around)
		written, err := a.bindings()
		if err != nil || a.permission != "allow" {
			continue
		}
		switch by, implied := index.Void(written[0]); {
		case by != nil && by.Deny:
			a.void = "deny"
		case by != nil:
			a.void, a.broader, a.implied = "allow", true, implied
		case seen[written[0]]: // of two that say the same the later one
			a.void = "allow"
		}
		seen[written[0]] = true
	}
	gather(all)
	return subjects
}

// indexOf leaves out what nobody can tell: a rule speaks of what it knows.
func indexOf(all []*acl) *access.Index {
	var bindings []access.Binding
	for _, a := range all {
		written, err := a.bindings()
		if err == nil {
			bindings = append(bindings, written...)
		}
	}
	return access.New(bindings, access.Config{})
}

// changing are the operations by which somebody changes what others own. Of a group these are its
// offsets, which Read is enough to commit.
var changing = map[string][]string{
	"topic": {"Write", "Alter", "AlterConfigs", "Delete", "All"},
	"group": {"Read", "AlterConfigs", "Delete", "All"},
}

// gather names the operations of a grant that are void, and those that change something, at the
// first of them, so that a grant is found once.
func gather(all []*acl) {
	type grant struct {
		at                               script.Place
		permission, resource, name, host string
	}
	type first struct {
		void    map[string]*acl
		changes *acl
		implied []string
		count   int
	}
	grants := map[grant]*first{}
	for _, a := range all {
		key := grant{a.entry.Place(), a.permission, a.resource, a.name, a.host}
		if grants[key] == nil {
			grants[key] = &first{void: map[string]*acl{}}
		}
		found := grants[key]
		found.count++
		if slices.Contains(changing[a.resource], a.operation) {
			found.changes = cmp.Or(found.changes, a)
			found.changes.changes = append(found.changes.changes, a.operation)
		}
		if a.implied {
			found.implied = append(found.implied, a.operation)
		}
		if a.void != "" {
			found.void[a.void] = cmp.Or(found.void[a.void], a)
			found.void[a.void].voids = append(found.void[a.void].voids, a.operation)
			found.void[a.void].broader = found.void[a.void].broader || a.broader
		}
	}
	// A producer's grant and a consumer's both have Describe: that is no repetition. Nor is it odd to
	// write it beside an operation that brings it.
	for _, found := range grants {
		void := found.void["allow"]
		if void == nil || len(void.voids) == found.count {
			continue
		}
		void.voids = slices.DeleteFunc(void.voids, func(operation string) bool { return !void.broader || slices.Contains(found.implied, operation) })
	}
}
