package aclquery

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/meshid/satoken"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/clientconfig"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/verdict"
)

// resolvePrincipal returns the principal selected by --principal or --as.
func (q *Question) resolvePrincipal(all *inventory.Set) (string, error) {
	if q.Principal != "" {
		return q.Principal, ValidatePrincipal(q.Principal)
	}
	var principal string
	var err error
	switch {
	case q.Client.Kind == objectref.KafkaUser:
		return q.kafkaUser(all, q.Client)
	case inventory.IsOperatorClient(q.Client):
		return q.operatorClientPrincipal(all)
	case q.Client.IsWorkload():
		principal, err = q.workload(all.Inventory, q.Client)
	default:
		if err = q.checkAccount(all); err == nil {
			principal, err = q.accountPrincipal(all.Inventory, q.Client.Namespace, q.Client.Name)
		}
	}
	if err != nil {
		return "", fmt.Errorf("--as: %w", err)
	}
	return principal, nil
}

func (q *Question) kafkaUser(all *inventory.Set, wanted objectref.Ref) (string, error) {
	found := slices.DeleteFunc(slices.Clone(all.Objects), func(object *objects.ACLSource) bool {
		// Other operators have other kinds for users.
		user := object.Object
		user.Kind = objectref.KafkaUser
		return object.Principal == "" || !wanted.Matches(user)
	})
	if len(found) == 0 {
		return "", fmt.Errorf("--as: KafkaUser %s not found in the manifests; use --principal User:CN=%[1]s for a TLS user, or User:%[1]s for a user with a password", wanted.Name)
	}
	user, err := onlyMatch(all.Inventory, wanted, found, func(object *objects.ACLSource) verdict.Object { return object.Object })
	if err != nil {
		return "", fmt.Errorf("--as: %w", err)
	}
	q.withoutMesh = true
	return user.Principal, nil
}

// AccountSubject returns a service account as the subject of a RoleBinding.
func AccountSubject(namespace, name string) access.RoleSubject {
	return access.RoleSubject{Kind: "ServiceAccount", Namespace: namespace, Name: name}
}

// workload returns the principal of a workload's pods.
func (q *Question) workload(inv *inventory.Inventory, wanted objectref.Ref) (string, error) {
	client, err := Find(inv, wanted)
	if err != nil {
		return "", err
	}
	var principals []string
	byAccount := true
	for _, one := range principalsOf(inv, client, q.To) {
		if one.Principal == "" {
			return "", fmt.Errorf("cannot determine the principal of %[2]s at %[1]s: %[3]s", one.To, one.Object, one.Because)
		}
		principals, q.withoutMesh = append(principals, one.Principal), q.withoutMesh || !one.byMesh
		byAccount = byAccount && one.byAccount
	}
	if len(principals) == 0 {
		return "", emptyResultError(inv, q.To)
	}
	if account := objectref.AccountOf(client.Account()); byAccount {
		q.account = AccountSubject(account.Namespace, account.Name)
	}
	return only(principals)
}

// accountPrincipal returns the principal of a service account. Only listeners with mesh identity or tokens have one.
func (q *Question) accountPrincipal(inv *inventory.Inventory, namespace, name string) (string, error) {
	var named []*pods.ClientListener
	var other *pods.ClientListener
	for i := range inv.Listeners {
		listener := &inv.Listeners[i]
		if q.To.Host != "" && !slices.ContainsFunc(inv.EndpointsAt(topology.Origin{Namespace: namespace}, q.To), func(w inventory.Endpoint) bool { return w.Listener == listener }) {
			continue
		}
		if inventory.KnowsAccounts(listener) && q.IsChosen(inv, listener) {
			named = append(named, listener)
		} else if !inventory.KnowsAccounts(listener) {
			other = listener
		}
	}
	switch {
	case len(named) > 0:
		named = q.oneKind(inv, named, namespace, name)
		if err := q.checkWorkloadsOf(inv, namespace, name, named); err != nil {
			return "", err
		}
		q.account, q.withoutMesh = AccountSubject(namespace, name), named[0].By != pods.KnownByMesh
		return only(strs.Of(named, func(listener *pods.ClientListener) string { return inv.Naming(listener)(namespace, name) }))
	case inv.Limited != nil && (other == nil || inventory.IsReported(other)):
		return "", fmt.Errorf("the principal of service account %s/%s is unknown: %s", namespace, name, hiddenBrokers(inv))
	case other == nil:
		return "", fmt.Errorf("the principal of service account %s/%s depends on the brokers' manifests; add them with --context-file", namespace, name)
	case other.By == pods.KnownUnseen:
		return "", fmt.Errorf("cannot determine how %s authenticates clients; specify the service account's principal with --principal", other.Brokers)
	default:
		return "", fmt.Errorf("%s does not use mesh identity, so service accounts have no principal without a listener for their tokens; specify the client's principal with --principal", other.Brokers)
	}
}

// oneKind keeps either the listeners with mesh identity or those for tokens. It keeps the latter if the
// account's workloads refer only to them.
func (q *Question) oneKind(inv *inventory.Inventory, listeners []*pods.ClientListener, namespace, name string) []*pods.ClientListener {
	kinds, used := map[pods.AuthMethod][]*pods.ClientListener{}, map[pods.AuthMethod]bool{}
	for _, listener := range listeners {
		kinds[listener.By] = append(kinds[listener.By], listener)
	}
	for _, client := range q.clients(inv) {
		for _, to := range inv.Endpoints(client) {
			used[to.Listener.By] = used[to.Listener.By] || slices.Contains(listeners, to.Listener)
		}
	}
	switch {
	case len(kinds) == 1:
		return listeners
	case used[broker.AuthToken] && !used[pods.KnownByMesh]:
		return kinds[broker.AuthToken]
	case used[broker.AuthToken] || !used[pods.KnownByMesh]:
		q.Notify(fmt.Errorf("the answer is for its mesh identity; with a token it is %s, so select that listener with --to", satoken.Principal(namespace, name)))
	}
	return kinds[pods.KnownByMesh]
}

// arrival is a workload's identity on one listener.
type arrival struct {
	graph.ClientIdentity
	client *links.Client
}

// checkWorkloadsOf returns an error if a visible workload with a service account may reach the listeners
// under another principal. If the brokers reject one, a "no" remains true, so it only sets q.rejected.
func (q *Question) checkWorkloadsOf(inv *inventory.Inventory, namespace, name string, listeners []*pods.ClientListener) error {
	for _, one := range q.arrivals(inv, "ns/"+namespace+"/sa/"+name, listeners) {
		switch {
		case one.Refused:
			q.rejected = fmt.Errorf("--as: the ACLs allow this for service account %s/%s, but the brokers reject %s, which uses it: %s; %s",
				namespace, name, one.client.Object, one.Because, one.Fix)
		case one.Principal == "":
			return fmt.Errorf("cannot determine the principal of %s, which uses service account %s/%s: %s; to check only the ACLs, use --principal %s",
				one.client.Object, namespace, name, one.Because, inv.Naming(listeners[0])(namespace, name))
		}
	}
	return nil
}

// arrivals returns the identities of an account's workloads that refer to the listeners. If none does,
// the client is presumably one of the others, so they count unless one of them has the account's principal.
func (q *Question) arrivals(inv *inventory.Inventory, account string, listeners []*pods.ClientListener) []arrival {
	var referring, others []arrival
	for _, client := range slices.Concat(inv.Clients, inv.Others) {
		if client.Account() != account {
			continue
		}
		for _, listener := range listeners {
			if listener.Brokers == client.Object {
				continue
			}
			at := *listener
			for _, selected := range inv.EndpointsAt(inventory.OriginOf(client), q.To) {
				if selected.Listener == listener {
					at.Addresses = []pods.Address{selected.To}
				}
			}
			used := inv.Endpoints(client)
			if i := slices.IndexFunc(used, func(one inventory.Endpoint) bool { return one.Listener == listener }); i >= 0 {
				referring = append(referring, arrival{identityAt(inv, client, &at, used[i]), client})
			} else {
				others = append(others, arrival{identityAt(inv, client, &at, inventory.Endpoint{}), client})
			}
		}
	}
	if len(referring) > 0 || slices.ContainsFunc(others, func(one arrival) bool { return one.Principal != "" }) {
		return referring
	}
	return others
}

// only returns the single distinct principal, or an error if the listeners disagree.
func only(principals []string) (string, error) {
	slices.Sort(principals)
	if principals = slices.Compact(principals); len(principals) > 1 {
		return "", fmt.Errorf("the principal is %s, depending on the listener; select one with --to", strings.Join(principals, " or "))
	}
	return principals[0], nil
}

// operatorClientPrincipal returns the principal of an operator-defined client in the selected Kafka
// cluster.
func (q *Question) operatorClientPrincipal(all *inventory.Set) (string, error) {
	found, err := findOperatorClient(all.Inventory, q.Client)
	if err != nil {
		return "", err
	}
	user, secret := found.Login(q.Alias)
	switch {
	case user != "":
		q.withoutMesh = true
		return "User:" + user, nil
	case secret != "":
		return q.kafkaUser(all, objectref.Ref{Kind: objectref.KafkaUser, Namespace: q.Client.Namespace, Name: secret})
	default:
		return q.unauthenticated(all.Inventory, &found)
	}
}

// unauthenticated returns the principal of a client without credentials, which depends on the
// listener.
func (q *Question) unauthenticated(inv *inventory.Inventory, found *inventory.OperatorClient) (string, error) {
	at := *q
	if addresses, _ := clientconfig.Parse(found.Bootstrap(q.Alias), 0); q.To.Host == "" && len(addresses) > 0 && addresses[0].Port != 0 {
		at.To = links.Address(addresses[0])
	} else if q.To.Host == "" {
		return "", fmt.Errorf("%s has neither credentials nor bootstrap servers for this cluster; specify its principal with --principal, or MirrorMaker's cluster with --alias", found.Name)
	}
	principal, err := at.workload(inv, objectref.To(found.Name))
	if err != nil {
		return "", fmt.Errorf("%s has no credentials, so the listener decides its principal; --principal overrides it: %w", found.Name, err)
	}
	q.withoutMesh, q.account = at.withoutMesh, at.account
	return principal, nil
}
