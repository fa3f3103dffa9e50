package inventory

import (
	"cmp"
	"slices"

	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// See records an object's namespace, and the object if it is a service account.
func (inv *Inventory) See(object verdict.Object) {
	switch object.Kind {
	case surroundings.NamespaceKind.Name:
		object.Namespace = object.Name
	case surroundings.ServiceAccount.Name:
		inv.accounts = append(inv.accounts, object)
	}
	if inv.namespaces == nil {
		inv.namespaces = map[string]bool{}
	}
	inv.namespaces[object.Namespace] = true
}

// HasNamespace reports whether an object or the subject of a RoleBinding is in a namespace.
func (inv *Inventory) HasNamespace(name string) bool {
	return inv.namespaces[name] || slices.ContainsFunc(inv.Accounts(), func(account verdict.Object) bool { return account.Namespace == name })
}

// Accounts returns the service accounts that are defined, used by a workload, or bound to a Role. They may repeat.
func (inv *Inventory) Accounts() []verdict.Object {
	all := slices.Clone(inv.accounts)
	for _, client := range slices.Concat(inv.Clients, inv.Others) {
		all = append(all, objectref.AccountOf(client.Account()))
	}
	for _, binding := range inv.Roles.Bindings {
		for _, subject := range binding.Subjects {
			if namespace, name, ok := subject.Account(); ok {
				all = append(all, verdict.Object{APIVersion: "v1", Kind: surroundings.ServiceAccount.Name, Namespace: cmp.Or(namespace, binding.Namespace), Name: name})
			}
		}
	}
	return all
}

// Named returns the workloads, operator resources and users that can be named as a client.
func (inv *Inventory) Named() (all []verdict.Object) {
	for _, client := range slices.Concat(inv.Clients, inv.Others) {
		all = append(all, client.Object)
	}
	for _, client := range inv.OperatorClients {
		all = append(all, client.Name)
	}
	for _, user := range inv.Users() {
		all = append(all, user.Object)
	}
	return all
}

// AddRunning adds the namespaces of the Kubernetes cluster's inventory, and what it shows of the Roles
// controller. It adds no Roles, because the ACLs come from elsewhere.
func (inv *Inventory) AddRunning(running *Inventory) {
	inv.Limited = running.Limited
	for namespace := range running.namespaces {
		inv.See(verdict.Object{Namespace: namespace})
	}
	if len(inv.Roles.KafkaNamespaces) == 0 {
		inv.Roles.KafkaNamespaces = running.Roles.KafkaNamespaces
	}
	if len(inv.Roles.Managed) == 0 {
		inv.Roles.Managed = running.Roles.Managed
	}
}

// HasClient reports whether a reference selects a workload.
func (inv *Inventory) HasClient(wanted objectref.Ref) bool {
	return slices.ContainsFunc(slices.Concat(inv.Clients, inv.Others), func(client *links.Client) bool { return wanted.Matches(client.Object) })
}
