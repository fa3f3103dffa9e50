package objects

import (
	"cmp"
	"context"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
)

// maxACLs is the number of ACLs of one object that are checked in full.
const maxACLs = 512

// limitACLs bounds the work for a large object. Beyond maxACLs, it keeps what most rules look for: each
// new principal, and the ACLs on the cluster or on all names.
func limitACLs(all []*acl) []*acl {
	if len(all) <= maxACLs {
		return all
	}
	var kept []*acl
	seen := map[string]bool{}
	for _, a := range all {
		if len(kept) < maxACLs || len(kept) < 16*maxACLs && (!seen[a.permission+a.principal] || a.resource == "cluster" || a.scope() == "all") {
			seen[a.permission+a.principal] = true
			kept = append(kept, a)
		}
	}
	return kept
}

// finishACLs computes the facts that depend on other ACLs or on cluster state, and returns the ACLs
// as instances.
func finishACLs(ctx context.Context, all []*acl, state surroundings.Surroundings) []facts.Instance {
	if len(all) == 0 {
		return nil
	}
	all = limitACLs(all)
	subjects := make([]facts.Instance, len(all))
	index := indexOf(all)
	seen := map[access.Binding]bool{}
	for i, a := range all {
		subjects[i] = a
		a.inMesh = mesh.OfNamespace(ctx, a.Name.Namespace, state)
		a.mode = mesh.Of(ctx, mesh.FindSidecar(nil), a.Name.Namespace, state).Mode()
		a.accounts = accountsOf(ctx, a, state)
		a.exists = a.anyAccountExists(ctx, state)
		a.accountNamespace, a.ownNamespace = a.namespaceOfAccount(ctx, state), namespaceNamed(ctx, a.Name.Namespace, state)
		a.waypoint = a.allowedWaypoint(ctx, state)
		written, err := a.bindings()
		if err != nil || a.permission != "allow" || a.origin == string(aclsource.FromRole) { // the subjects of a Role overlap by design
			continue
		}
		switch by, implied := index.Void(written[0]); {
		case by != nil && by.Deny:
			a.void = "deny"
		case by != nil:
			a.void, a.broader, a.implied = "allow", true, implied
		case seen[written[0]]: // report the later of two duplicates
			a.void = "allow"
		}
		seen[written[0]] = true
	}
	groupByGrant(all)
	if all[0].origin != string(aclsource.FromRole) { // package rolefacts checks those on the Role
		checkPartitions(ctx, all, state)
	}
	return subjects
}

// indexOf indexes the ACLs that can be fully resolved and skips the rest.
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

// mutatingOperations are the operations that modify a topic or group. Read on a group counts
// because it allows committing offsets.
var mutatingOperations = map[string][]string{
	"topic": {"Write", "Alter", "AlterConfigs", "Delete", "All"},
	"group": {"Read", "AlterConfigs", "Delete", "All"},
}

// groupByGrant collects each grant's ineffective and mutating operations on the first of them, so
// that a grant is reported once.
func groupByGrant(all []*acl) {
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
		if slices.Contains(mutatingOperations[a.resource], a.operation) {
			found.changes = cmp.Or(found.changes, a)
			found.changes.changes = append(found.changes.changes, a)
		}
		if a.implied {
			found.implied = append(found.implied, a.operation)
		}
		if a.void != "" {
			found.void[a.void] = cmp.Or(found.void[a.void], a)
			found.void[a.void].voids = append(found.void[a.void].voids, a)
			found.void[a.void].broader = found.void[a.void].broader || a.broader
		}
	}
	// Do not report harmless overlap: producer and consumer grants both include Describe, and it is
	// common to list Describe next to an operation that implies it.
	for _, found := range grants {
		void := found.void["allow"]
		if void == nil || len(void.voids) == found.count {
			continue
		}
		void.voids = slices.DeleteFunc(void.voids, func(a *acl) bool { return !void.broader || slices.Contains(found.implied, a.operation) })
	}
}
