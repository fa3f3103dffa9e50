package objects

import (
	"cmp"
	"context"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/surroundings"
)

// declaredACLs returns the ACLs that an object declares, other than an operator's KafkaUser.
func declaredACLs(ctx context.Context, in facts.Home, state surroundings.Surroundings) []facts.Instance {
	origin, entries := aclsource.Entries(ctx, in, state)
	all := make([]*acl, len(entries))
	for i := range entries {
		all[i] = aclOf(in, origin, &entries[i])
	}
	return finishACLs(ctx, all, state)
}

// rbacInstances returns the access to pods and the ACLs that a Role or RoleBinding grants.
func rbacInstances(ctx context.Context, in facts.Home, state surroundings.Surroundings) []facts.Instance {
	return append(accesses(ctx, in, state), declaredACLs(ctx, in, state)...)
}

// resourceFacts maps the resource types to the values of the fact resource. The others are "other".
var resourceFacts = map[access.Resource]string{
	access.Topic: "topic", access.Group: "group", access.Cluster: "cluster", access.TransactionalID: "transactional-id",
}

func aclOf(in facts.Home, origin aclsource.Origin, entry *aclsource.Entry) *acl {
	a := &acl{
		Home:             in,
		origin:           string(origin),
		principal:        entry.Principal,
		permission:       "allow",
		resource:         cmp.Or(resourceFacts[entry.Resource], "other"),
		resourceKind:     entry.Resource,
		name:             entry.Name,
		pattern:          patternNamed(entry.Pattern),
		operation:        operationNamed(entry.Operation),
		host:             entry.Host,
		clusterNamespace: entry.Namespace,
		entry:            facts.PlaceOf(entry.At.Principal),
		atPrincipal:      facts.PlaceOf(entry.At.Principal),
		atResource:       facts.PlaceOf(entry.At.Name),
		atName:           facts.PlaceOf(entry.At.Name),
		atPattern:        facts.PlaceOf(cmp.Or(entry.At.Pattern, entry.At.Principal)),
		atOperation:      facts.PlaceOf(entry.At.Operation),
		atHost:           facts.PlaceOf(entry.At.Host),
	}
	if entry.Deny {
		a.permission = "deny"
	}
	return a
}
