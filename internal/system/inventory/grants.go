package inventory

import (
	"github.com/sluice-dev/sluice/internal/acl/aclusage"
	"github.com/sluice-dev/sluice/verdict"
)

// Grants returns the ACLs of a loaded set by the object that declares them.
func (sel *Selection) Grants(all *Set) (grants []aclusage.Grant) {
	for _, object := range all.Objects {
		grants = append(grants, aclusage.Grant{Object: object.Object, ACLs: object.ACLs})
	}
	if target, err := sel.quiet().roleTarget(all); err == nil && all.hasRoles {
		for _, outcome := range all.Inventory.Roles.Resolve(target).Outcomes {
			from := outcome.Object
			object := verdict.Object{APIVersion: "rbac.authorization.k8s.io/v1", Kind: from.Kind, Namespace: from.Namespace, Name: from.Name}
			grants = append(grants, aclusage.Grant{Object: object, Created: from.Created, ACLs: outcome.ACLs})
		}
	}
	return grants
}

// Locate returns the namespace of a loaded set's brokers, and the name of their workload or resource.
// Either is empty if it is unknown.
func (sel *Selection) Locate(all *Set) (namespace, name string) {
	if names, _ := sel.Clusters(all.Inventory); len(names) == 1 {
		if named := ParseCluster(names[0]); named.Namespace != "" {
			return named.Namespace, named.Name
		}
		name = names[0]
	}
	target, _ := sel.quiet().roleTarget(all)           // loading has reported an error that matters
	if name == "" && target.Name != target.Namespace { // the controller's default name for any cluster
		name = target.Name
	}
	return target.Namespace, name
}
