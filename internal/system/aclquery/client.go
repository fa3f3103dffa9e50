package aclquery

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/meshid/satoken"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/verdict"
)

// Workloads returns the workloads that the question names.
func (q *Question) Workloads() (all []objectref.Ref) {
	for _, one := range []objectref.Ref{q.Runs, q.Client} {
		if one.IsWorkload() && !slices.Contains(all, one) {
			all = append(all, one)
		}
	}
	return all
}

// WorkloadsOrAccount is like workloads. A service account's workloads show which cluster or server is meant.
func (q *Question) WorkloadsOrAccount() []objectref.Ref {
	if q.Client.IsAccount() {
		return append(q.Workloads(), q.Client)
	}
	return q.Workloads()
}

// Pin narrows the references to what an inventory shows. preferred is the kubeconfig's namespace if
// the inventory is the cluster's.
func (q *Question) Pin(inv *inventory.Inventory, preferred string) {
	named := inv.Named()
	// Without -n, sa/NAME named a namespace before it named a kind.
	if other, ok := q.Client.AsNamespace(); ok && q.Client != q.Runs && inv.HasNamespace(other.Namespace) &&
		(q.Client.IsAccount() && q.DefaultNamespace == "" || !q.Client.IsAccount() && !slices.ContainsFunc(named, q.Client.Matches)) {
		q.Notify(fmt.Errorf("--as %s is read as the service account %s in namespace %s; to be explicit, write sa/%[2]s -n NAMESPACE", q.As, other.Name, other.Namespace))
		q.Client = objectref.Account(other.Namespace, other.Name)
	}
	for _, one := range []*objectref.Ref{&q.Client, &q.Runs} {
		if one.Name != "" {
			*one = one.Prefer(preferred, named)
		}
	}
	if q.Client.IsAccount() && q.Client.Namespace == "" {
		q.Client.Namespace = preferred
		if found := matching(q.Client, inv.Accounts()); preferred == "" && len(found) > 0 && q.Client.Unique(found) == nil {
			q.Client.Namespace = found[0].Namespace
		}
	}
	if q.User = ""; q.Client.Kind == objectref.KafkaUser {
		q.User, q.UserNamespace = q.Client.Name, q.Client.Namespace
	}
}

func matching(wanted objectref.Ref, all []verdict.Object) []verdict.Object {
	return slices.DeleteFunc(slices.Clone(all), func(object verdict.Object) bool { return !wanted.Matches(object) })
}

// checkAccount returns an error unless --as names one service account. It warns if that is probably not
// the one that is meant.
func (q *Question) checkAccount(all *inventory.Set) error {
	inv, account := all.Inventory, q.Client
	found := matching(account, inv.Accounts())
	switch {
	case account.Namespace == "":
		if err := account.Unique(found); err != nil {
			return err
		}
		return fmt.Errorf("the namespace of service account %s is unknown; set it with --namespace", account.Name)
	case !identity.IsAccount(account.Namespace + "/" + account.Name):
		return fmt.Errorf("%q is not the namespace and name of a service account", account.Namespace+"/"+account.Name)
	case len(found) > 0 || slices.ContainsFunc(all.Bindings, func(b access.Binding) bool {
		return strings.HasSuffix(b.Principal, "/ns/"+account.Namespace+"/sa/"+account.Name) || b.Principal == satoken.Principal(account.Namespace, account.Name)
	}):
	case inv.Limited != nil && account.Namespace != inv.Limited.Namespace:
	case !inv.HasNamespace(account.Namespace) && inv.State != nil:
		q.Notify(fmt.Errorf("namespace %s is not in the input; --as %s is read as its service account %s", account.Namespace, q.As, account.Name))
	default:
		if client, err := Find(inv, objectref.Ref{Namespace: account.Namespace, Name: account.Name}); err == nil {
			q.Notify(fmt.Errorf("--as %s names a service account, but %s runs as %s; for that workload, use --as %s -n %s",
				q.As, client.Object, objectref.AccountOf(client.Account()).Name, objectref.To(client.Object), account.Namespace))
		}
	}
	return nil
}

// Find returns the workload that a reference selects. It fails unless there is exactly one.
func Find(inv *inventory.Inventory, wanted objectref.Ref) (*links.Client, error) {
	found := slices.DeleteFunc(slices.Concat(inv.Clients, inv.Others), func(client *links.Client) bool { return !wanted.Matches(client.Object) })
	return onlyMatch(inv, wanted, found, func(client *links.Client) verdict.Object { return client.Object })
}

// onlyMatch returns the one item that matches a reference, or an error that says why there is none.
func onlyMatch[T any](inv *inventory.Inventory, wanted objectref.Ref, found []T, nameOf func(T) verdict.Object) (none T, err error) {
	names := make([]verdict.Object, len(found))
	for i, one := range found {
		names[i] = nameOf(one)
	}
	switch {
	case len(found) == 1:
		return found[0], nil
	case len(found) == 0 && inv.Roles.Live:
		return none, noPodsError(inv, wanted)
	case len(found) == 0:
		return none, fmt.Errorf("%s %s not found in the manifests%s; add it with -f or --context-file", wanted.Kind, wanted.Name, wanted.Where())
	}
	if err := wanted.Unique(names); err != nil {
		return none, err
	}
	return none, fmt.Errorf("the input defines %s several times; pass one definition, or render one overlay with -k", names[0])
}

func noPodsError(inv *inventory.Inventory, wanted objectref.Ref) error {
	if inv.Limited != nil && wanted.Namespace != inv.Limited.Namespace {
		return fmt.Errorf("%s was not found from namespace %s; check its name, or %s", wanted, inv.Limited.Namespace, inv.Limited.Missing)
	}
	return fmt.Errorf("%s has no running pods%s; check its name and --namespace", wanted, wanted.Where())
}

// clusterOfClient returns the workloads or the resource of the one cluster that the client of --as
// connects to. It returns nil if there is no such cluster, or no other.
func (q *Question) clusterOfClient(inv *inventory.Inventory) []pods.ClusterName {
	clients := q.clients(inv)
	if len(clients) == 0 && q.To.Host != "" { // the address alone selects it
		clients = append(clients, &links.Client{End: &links.End{Object: verdict.Object{Namespace: q.Client.Namespace}}})
	}
	return inv.ClusterOf(clients, q.To)
}

// clients returns the workload of --as, or those of its service account.
func (q *Question) clients(inv *inventory.Inventory) (clients []*links.Client) {
	if q.Client.IsAccount() && q.Client.Namespace != "" {
		clients = slices.DeleteFunc(slices.Concat(inv.Clients, inv.Others), func(client *links.Client) bool {
			return !q.Client.Matches(objectref.AccountOf(client.Account()))
		})
	} else if client, err := Find(inv, q.Client); err == nil && q.Client.IsWorkload() { // resolvePrincipal reports the error
		clients = append(clients, client)
	}
	return clients
}

// findOperatorClient returns the resource that a reference selects. It fails unless there is exactly one.
func findOperatorClient(inv *inventory.Inventory, wanted objectref.Ref) (inventory.OperatorClient, error) {
	found := slices.DeleteFunc(slices.Clone(inv.OperatorClients), func(one inventory.OperatorClient) bool { return !wanted.Matches(one.Name) })
	return onlyMatch(inv, wanted, found, func(one inventory.OperatorClient) verdict.Object { return one.Name })
}
