package objects

import (
	"cmp"
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/surroundings"
)

// supertubesACLs returns the instances for a KafkaACL of Supertubes or its successor Calisti, which
// grants roles on the resources of KafkaResourceSelectors.
func supertubesACLs(ctx context.Context, in facts.Home, state surroundings.Surroundings) []facts.Instance {
	one := &user{Home: in, kind: facts.SupertubesACL, grants: facts.Nearest(in.Root, "spec", "roles"), cluster: koperatorCluster(ctx, in, state)}
	spec := in.Root.Get("spec")
	for _, role := range spec.Get("roles").Items() {
		for _, reference := range role.Get("resourceSelectors").Items() {
			grant := &acl{
				Home: in, origin: "supertubes", principal: cmp.Or(spec.Get("kind").Text(), "User") + ":" + spec.Get("name").Text(), permission: "allow",
				operation: roleOperation(role.Get("name").Text()), host: "*", clusterNamespace: referencedNamespace(in), byMesh: true,
				entry: facts.At(role), atPrincipal: facts.Nearest(in.Root, "spec", "name"), atOperation: facts.Nearest(role, "name"), atHost: facts.At(role),
			}
			grant.resolveSelector(ctx, reference, state)
			one.acls = append(one.acls, grant)
		}
	}
	return append([]facts.Instance{one}, finishACLs(ctx, one.acls, state)...)
}

// roleOperation maps the producer and consumer roles to an operation by name. Other roles are
// defined in a KafkaRole, whose format is undocumented.
func roleOperation(role string) string {
	switch role {
	case "consumer":
		return "Read"
	case "producer":
		return "Write"
	default:
		return "act as " + role
	}
}

// resolveSelector sets the ACL's resource from a KafkaResourceSelector, if that is in the cluster
// state.
func (a *acl) resolveSelector(ctx context.Context, reference *document.Node, state surroundings.Surroundings) {
	a.resource, a.name, a.pattern = "selector", reference.Get("name").Text(), "literal"
	a.atResource, a.atName, a.atPattern = facts.At(reference), facts.Nearest(reference, "name"), facts.At(reference)
	namespace := cmp.Or(reference.Get("namespace").Text(), a.Name.Namespace)
	object, known := state.Object(ctx, surroundings.SupertubesSelector, namespace, a.name)
	if known != surroundings.Found {
		return
	}
	selector, spec := facts.HomeOf(object, namespace), object.Root.Get("spec")
	a.resource, a.name, a.pattern = resourceNamed(spec.Get("type").Text()), spec.Get("name").Text(), patternNamed(spec.Get("pattern").Text())
	if a.resource == "cluster" {
		a.name = "kafka-cluster"
	}
	a.atResource, a.atName, a.atPattern = facts.Nearest(object.Root, "spec", "type"), facts.Nearest(object.Root, "spec", "name"), facts.Nearest(object.Root, "spec", "pattern")
	a.atResource.In, a.atName.In, a.atPattern.In = &selector, &selector, &selector
}
