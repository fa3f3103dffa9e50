package rights

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/meshid/satoken"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/verdict"
)

// resolvePrincipal returns the principal selected by --principal or --as.
func (q *canIOptions) resolvePrincipal(all *inventory.Set) (string, error) {
	if q.principal != "" {
		return q.principal, validatePrincipal(q.principal)
	}
	var principal string
	var err error
	switch {
	case q.client.Kind == objectref.KafkaUser:
		return q.kafkaUser(all, q.client)
	case inventory.IsOperatorClient(q.client):
		return q.operatorClientPrincipal(all)
	case q.client.IsWorkload():
		principal, err = q.workload(all.Inventory, q.client)
	default:
		if err = q.checkAccount(all); err == nil {
			principal, err = q.accountPrincipal(all.Inventory, q.client.Namespace, q.client.Name)
		}
	}
	if err != nil {
		return "", fmt.Errorf("--as: %w", err)
	}
	return principal, nil
}

func (q *canIOptions) kafkaUser(all *inventory.Set, wanted objectref.Ref) (string, error) {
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

func accountSubject(namespace, name string) access.RoleSubject {
	return access.RoleSubject{Kind: "ServiceAccount", Namespace: namespace, Name: name}
}

// workload returns the principal of a workload's pods.
func (q *canIOptions) workload(inv *inventory.Inventory, wanted objectref.Ref) (string, error) {
	client, err := find(inv, wanted)
	if err != nil {
		return "", err
	}
	var principals []string
	byAccount := true
	for _, one := range principalsOf(inv, client, q.to) {
		if one.Principal == "" {
			return "", fmt.Errorf("cannot determine the principal of %[2]s at %[1]s: %[3]s", one.To, one.Object, one.Because)
		}
		principals, q.withoutMesh = append(principals, one.Principal), q.withoutMesh || !one.byMesh
		byAccount = byAccount && one.byAccount
	}
	if len(principals) == 0 {
		return "", emptyResultError(inv, q.to)
	}
	if account := objectref.AccountOf(client.Account()); byAccount {
		q.account = accountSubject(account.Namespace, account.Name)
	}
	return only(principals)
}

// accountPrincipal returns the principal of a service account. Only listeners with mesh identity or tokens have one.
func (q *canIOptions) accountPrincipal(inv *inventory.Inventory, namespace, name string) (string, error) {
	var named []*pods.ClientListener
	var other *pods.ClientListener
	for i := range inv.Listeners {
		listener := &inv.Listeners[i]
		if q.to.Host != "" && !slices.ContainsFunc(inv.EndpointsAt(topology.Origin{Namespace: namespace}, links.Address(q.to)), func(w inventory.Endpoint) bool { return w.Listener == listener }) {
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
		q.account, q.withoutMesh = accountSubject(namespace, name), named[0].By != pods.KnownByMesh
		var principals []string
		for _, listener := range named {
			principals = append(principals, inv.Naming(listener)(namespace, name))
		}
		return only(principals)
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
func (q *canIOptions) oneKind(inv *inventory.Inventory, listeners []*pods.ClientListener, namespace, name string) []*pods.ClientListener {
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
		q.Warn(fmt.Errorf("the answer is for its mesh identity; with a token it is %s, so select that listener with --to", satoken.Principal(namespace, name)))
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
func (q *canIOptions) checkWorkloadsOf(inv *inventory.Inventory, namespace, name string, listeners []*pods.ClientListener) error {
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
func (q *canIOptions) arrivals(inv *inventory.Inventory, account string, listeners []*pods.ClientListener) []arrival {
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
			for _, selected := range inv.EndpointsAt(inventory.OriginOf(client), links.Address(q.to)) {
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

// validatePrincipal returns an error unless principal has a type and names a single client.
func validatePrincipal(principal string) error {
	switch {
	case principal == access.Everybody:
		return errors.New("the principal User:* is a wildcard, not a client; use sluice who-can to see what all principals may do")
	case !strings.Contains(principal, ":"):
		return fmt.Errorf("principal %s has no type; use User:%[1]s", principal)
	default:
		return nil
	}
}
