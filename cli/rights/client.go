package rights

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/meshid/satoken"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/verdict"
)

// This file works out which object --as names.

// identityFlags adds the flags that name the client.
func (q *canIOptions) identityFlags(command *cobra.Command) {
	flags := command.Flags()
	flags.StringVar(&q.principal, "principal", "", "the client's Kafka `PRINCIPAL`, such as User:CN=checkout")
	flags.StringVar(&q.as, "as", "", "the client as `KIND/NAME`, or NAMESPACE/ACCOUNT")
	flags.Var(&q.to, "to", "`HOST:PORT` of the listener or REST API, if the answer depends on it")
	flags.Lookup("namespace").Usage = "`NAMESPACE` of the client, and of objects without one"
	_ = command.RegisterFlagCompletionFunc("principal", cobra.NoFileCompletions)
}

// parseClient reads --as and --principal. The workload of "run" is the default for --as.
func (q *canIOptions) parseClient() (err error) {
	q.principal = withType(q.principal)
	switch {
	case q.as != "":
		if q.client, err = parseAs(q.as, q.Namespace); err != nil {
			return fmt.Errorf("--as: %w", err)
		}
	case q.principal == "" && q.runs.Name != "":
		q.as, q.client = q.runs.String(), q.runs
	}
	q.inspect = q.pin
	q.asked = func(object verdict.Object) bool {
		return slices.ContainsFunc(q.workloads(), func(one objectref.Ref) bool {
			one.Namespace = "" // a kustomization may set it
			return one.Matches(object)
		})
	}
	q.ClientsCluster = q.clusterOfClient
	return nil
}

// parseAs parses the value of --as, where NAMESPACE/NAME is a service account.
func parseAs(text, namespace string) (objectref.Ref, error) {
	client, err := objectref.Parse(text, namespace)
	switch {
	case err != nil || client.IsBare():
		return client, fmt.Errorf("%w; for a Kafka principal, use --principal", objectref.ErrSyntax)
	case client.Kind == "":
		return objectref.Account(client.Namespace, client.Name), nil
	case !client.IsClient():
		return client, fmt.Errorf("%s is not a Kafka client; valid kinds: %s", client, objectref.ClientKinds())
	default:
		return client, nil
	}
}

// withType adds the type to a SPIFFE ID or a token's subject. Kafka would split it at its own colon, and
// no client has the type spiffe or system.
func withType(principal string) string {
	if strings.HasPrefix(principal, "spiffe://") || strings.HasPrefix(principal, "system:serviceaccount:") {
		return "User:" + principal
	}
	return principal
}

// workloads returns the workloads that the question names.
func (q *canIOptions) workloads() (all []objectref.Ref) {
	for _, one := range []objectref.Ref{q.runs, q.client} {
		if one.IsWorkload() && !slices.Contains(all, one) {
			all = append(all, one)
		}
	}
	return all
}

// workloadsOrAccount is like workloads. A service account's workloads show which cluster or server is meant.
func (q *canIOptions) workloadsOrAccount() []objectref.Ref {
	if q.client.IsAccount() {
		return append(q.workloads(), q.client)
	}
	return q.workloads()
}

// pin narrows the references to what an inventory shows. preferred is the kubeconfig's namespace if
// the inventory is the cluster's.
func (q *canIOptions) pin(inv *inventory.Inventory, preferred string) {
	named := inv.Named()
	// Without -n, sa/NAME named a namespace before it named a kind.
	if other, ok := q.client.AsNamespace(); ok && q.client != q.runs && inv.HasNamespace(other.Namespace) &&
		(q.client.IsAccount() && q.Namespace == "" || !q.client.IsAccount() && !slices.ContainsFunc(named, q.client.Matches)) {
		q.Warn(fmt.Errorf("--as %s is read as the service account %s in namespace %s; to be explicit, write sa/%[2]s -n NAMESPACE", q.as, other.Name, other.Namespace))
		q.client = objectref.Account(other.Namespace, other.Name)
	}
	for _, one := range []*objectref.Ref{&q.client, &q.runs} {
		if one.Name != "" {
			*one = one.Prefer(preferred, named)
		}
	}
	if q.client.IsAccount() && q.client.Namespace == "" {
		q.client.Namespace = preferred
		if found := matching(q.client, inv.Accounts()); preferred == "" && len(found) > 0 && q.client.Unique(found) == nil {
			q.client.Namespace = found[0].Namespace
		}
	}
	if q.User = ""; q.client.Kind == objectref.KafkaUser {
		q.User, q.UserNamespace = q.client.Name, q.client.Namespace
	}
}

func matching(wanted objectref.Ref, all []verdict.Object) []verdict.Object {
	return slices.DeleteFunc(slices.Clone(all), func(object verdict.Object) bool { return !wanted.Matches(object) })
}

// checkAccount returns an error unless --as names one service account. It warns if that is probably not
// the one that is meant.
func (q *canIOptions) checkAccount(all *inventory.Set) error {
	inv, account := all.Inventory, q.client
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
		q.Warn(fmt.Errorf("namespace %s is not in the input; --as %s is read as its service account %s", account.Namespace, q.as, account.Name))
	default:
		if client, err := find(inv, objectref.Ref{Namespace: account.Namespace, Name: account.Name}); err == nil {
			q.Warn(fmt.Errorf("--as %s names a service account, but %s runs as %s; for that workload, use --as %s -n %s",
				q.as, client.Object, objectref.AccountOf(client.Account()).Name, objectref.To(client.Object), account.Namespace))
		}
	}
	return nil
}

// find returns the workload that a reference selects. It fails unless there is exactly one.
func find(inv *inventory.Inventory, wanted objectref.Ref) (*links.Client, error) {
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
func (q *canIOptions) clusterOfClient(inv *inventory.Inventory) []pods.ClusterName {
	clients := q.clients(inv)
	if len(clients) == 0 && q.to.Host != "" { // the address alone selects it
		clients = append(clients, &links.Client{End: &links.End{Object: verdict.Object{Namespace: q.client.Namespace}}})
	}
	return inv.ClusterOf(clients, links.Address(q.to))
}

// clients returns the workload of --as, or those of its service account.
func (q *canIOptions) clients(inv *inventory.Inventory) (clients []*links.Client) {
	if q.client.IsAccount() && q.client.Namespace != "" {
		clients = slices.DeleteFunc(slices.Concat(inv.Clients, inv.Others), func(client *links.Client) bool {
			return !q.client.Matches(objectref.AccountOf(client.Account()))
		})
	} else if client, err := find(inv, q.client); err == nil && q.client.IsWorkload() { // resolvePrincipal reports the error
		clients = append(clients, client)
	}
	return clients
}

var errNoClient = errors.New("specify the client with either --principal or --as")
