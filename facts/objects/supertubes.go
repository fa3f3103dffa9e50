package objects

import (
	"cmp"
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/surroundings"
)

// supertubesACLs is a KafkaACL of Supertubes, or of Calisti, which came after it: who has a
// role on what KafkaResourceSelectors select.
func supertubesACLs(ctx context.Context, in facts.Home, around surroundings.Surroundings) []facts.Instance {
	one := &user{Home: in, kind: facts.SupertubesACL, grants: facts.Nearest(in.Root, "spec", "roles"), cluster: koperatorCluster(ctx, in, around)}
	spec := in.Root.Get("spec")
	for _, role := range spec.Get("roles").Items() {
		for _, reference := range role.Get("resourceSelectors").Items() {
			grant := &acl{
				Home: in, origin: "supertubes", principal: cmp.Or(spec.Get("kind").Text(), "User") + ":" + spec.Get("name").Text(), permission: "allow",
				operation: roleOperation(role.Get("name").Text()), host: "*", clusterNamespace: referencedNamespace(in), byMesh: true,
				entry: facts.At(role), atPrincipal: facts.Nearest(in.Root, "spec", "name"), atOperation: facts.Nearest(role, "name"), atHost: facts.At(role),
			}
			grant.selects(ctx, reference, around)
			one.acls = append(one.acls, grant)
		}
	}
	return append([]facts.Instance{one}, finishACLs(ctx, one.acls, around)...)
}

// roleOperation takes the roles of producers and consumers at their names. What another one
// lets somebody do stands in a KafkaRole, whose form is nowhere documented.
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

// selects takes over what a KafkaResourceSelector selects, if a document describes it.
func (a *acl) selects(ctx context.Context, reference *document.Node, around surroundings.Surroundings) {
	a.resource, a.name, a.pattern = "selector", reference.Get("name").Text(), "literal"
	a.atResource, a.atName, a.atPattern = facts.At(reference), facts.Nearest(reference, "name"), facts.At(reference)
	namespace := cmp.Or(reference.Get("namespace").Text(), a.Name.Namespace)
	object, known := around.Object(ctx, surroundings.SupertubesSelector, namespace, a.name)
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
