package aclquery

import (
	"errors"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/meshid/satoken"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

// ListenerPrincipal is a workload's principal on one listener.
type ListenerPrincipal struct {
	Object    verdict.Object `json:"object"`
	To        string         `json:"to"`
	Listener  string         `json:"listener"`
	Principal string         `json:"principal,omitempty"`
	Refused   bool           `json:"refused,omitempty"`
	Because   string         `json:"because"`
	// byAccount is true if the principal is that of its service account.
	byMesh, byAccount bool
}

// accountPrincipals returns a service account's principal on each listener that has one, or only
// at to if that is set.
func accountPrincipals(inv *inventory.Inventory, account verdict.Object, to links.Address) (all []ListenerPrincipal) {
	selected := inv.EndpointsAt(topology.Origin{Namespace: account.Namespace}, to)
	for i := range inv.Listeners {
		listener := &inv.Listeners[i]
		if !inventory.KnowsAccounts(listener) || len(listener.Addresses) == 0 ||
			to.Host != "" && !slices.ContainsFunc(selected, func(at inventory.Endpoint) bool { return at.Listener == listener }) {
			continue
		}
		one := ListenerPrincipal{
			Object: account, To: listener.Addresses[0].String(), Listener: listener.Listener,
			Principal: inv.Naming(listener)(account.Namespace, account.Name), Because: "the mesh authenticates the service account of a pod in the mesh",
		}
		if listener.By == broker.AuthToken {
			one.Because = "the listener validates the tokens of service accounts"
		}
		if !slices.Contains(all, one) {
			all = append(all, one)
		}
	}
	if len(all) == 0 && inv.Limited != nil {
		return []ListenerPrincipal{{Object: account, Because: hiddenBrokers(inv)}}
	}
	return all
}

// principalsOf returns the client's principal on each listener it uses, or only at to if that is set.
// A broker is not listed as its own client.
func principalsOf(inv *inventory.Inventory, client *links.Client, to links.Address) (all []ListenerPrincipal) {
	for _, endpoint := range inv.EndpointsOf(client, to) {
		if config := inv.ConfigOf(endpoint.Listener); endpoint.Listener.Brokers == client.Object || config != nil && config.Brokers == client.Object && to.Host == "" {
			continue
		}
		listener := *endpoint.Listener
		if to.Host != "" {
			listener.Addresses = []pods.Address{endpoint.To}
		}
		identity := identityAt(inv, client, &listener, endpoint)
		one := ListenerPrincipal{
			Object: client.Object, To: endpoint.To.String(), Listener: listener.Listener,
			Principal: identity.Principal, Refused: identity.Refused, Because: identity.Because, byMesh: listener.By == pods.KnownByMesh,
		}
		account := objectref.AccountOf(client.Account())
		one.byAccount = one.byMesh || one.Principal == satoken.Principal(account.Namespace, account.Name)
		// Several StatefulSets may share a Service, and Strimzi pods spell listener names
		// differently.
		if !slices.ContainsFunc(all, func(other ListenerPrincipal) bool {
			return other == one || other.To == one.To && one.Principal != "" && other.Principal == one.Principal
		}) {
			all = append(all, one)
		}
	}
	return append(all, hiddenEndpoints(inv, client, to)...)
}

func hiddenBrokers(inv *inventory.Inventory) string {
	return "it depends on brokers that are not visible from namespace " + inv.Limited.Namespace + "; " + inv.Limited.Missing
}

// hiddenEndpoints returns an unknown principal for each address whose brokers the user may not see.
func hiddenEndpoints(inv *inventory.Inventory, client *links.Client, to links.Address) (all []ListenerPrincipal) {
	if inv.Limited == nil {
		return nil
	}
	addresses := slices.DeleteFunc(slices.Clone(client.Dials), func(at links.Address) bool { return client.UsageOf(at).Protocol != links.Kafka })
	if to.Host != "" {
		addresses = []links.Address{to}
	}
	for _, at := range addresses {
		if len(inv.EndpointsOf(client, at)) == 0 {
			all = append(all, ListenerPrincipal{Object: client.Object, To: hostPort(at), Because: hiddenBrokers(inv)})
		}
	}
	return all
}

// identityAt returns a client's identity on a listener, unless its connection is rejected first.
func identityAt(inv *inventory.Inventory, client *links.Client, listener *pods.ClientListener, to inventory.Endpoint) graph.ClientIdentity {
	identity := graph.Arrive(client, listener, inv.Users())
	switch account := objectref.AccountOf(client.Account()); {
	case !inventory.IsReported(listener) || identity.Refused || listener.By == broker.AuthToken:
	case listener.By != pods.KnownByMesh || client.Sidecar() == mesh.No: // an ambient client depends on the brokers' pods
		identity = graph.ClientIdentity{Because: hiddenBrokers(inv)}
	case identity.Principal != "":
		identity.Principal = inv.Naming(listener)(account.Namespace, account.Name)
	}
	if !identity.Refused {
		if because, fix := inv.Rejection(client, to); because != "" {
			return graph.ClientIdentity{Refused: true, Because: because, Fix: fix}
		}
	}
	return identity
}

// emptyResultError explains why no principal was found.
func emptyResultError(inv *inventory.Inventory, to links.Address) error {
	switch {
	case len(inv.Listeners) == 0 && inv.Limited == nil:
		return errors.New("no brokers with known listeners found; add their manifests with --context-file")
	case to.Host != "":
		return fmt.Errorf("--to: no broker listener found at %s; add the manifests of the brokers and their Service with --context-file", hostPort(to))
	default:
		return errors.New("no workload refers to a broker address; specify one with --to")
	}
}

// subject is a workload, or a service account by itself if client is nil.
type subject struct {
	client  *links.Client
	account verdict.Object
}

func (s subject) names() []verdict.Object {
	if s.client == nil {
		return []verdict.Object{s.account}
	}
	return []verdict.Object{s.client.Object, s.account}
}

func subjectsOf(clients []*links.Client) (all []subject) {
	for _, client := range clients {
		all = append(all, subject{client, objectref.AccountOf(client.Account())})
	}
	return all
}

// Principals returns those of the wanted clients, or of all workloads, on each listener that they use. preferred
// is the kubeconfig's namespace if the inventory is the cluster's.
func (q *Question) Principals(inv *inventory.Inventory, wanted []objectref.Ref, preferred string) (all []ListenerPrincipal, err error) {
	selected, err := q.selectSubjects(inv, wanted, preferred)
	if err != nil {
		return nil, errors.Join(append(inv.Unread, err)...)
	}
	shown := map[verdict.Object]bool{}
	for _, one := range selected {
		var own []ListenerPrincipal
		if one.client != nil {
			own = principalsOf(inv, one.client, q.To)
		} else if !shown[one.account] { // its workloads come first, and say more
			own = accountPrincipals(inv, one.account, q.To)
		}
		all, shown[one.account] = append(all, own...), shown[one.account] || len(own) > 0
	}
	switch {
	case len(all)+len(inv.Unread) > 0:
		return all, nil
	case len(selected) == 0:
		return nil, errors.New("no workloads found in the manifests")
	case selected[0].client == nil && len(inv.Listeners) > 0:
		return nil, errors.New("a service account only has a principal on a listener with mesh identity or tokens, and none was found; name a workload instead")
	default:
		return nil, emptyResultError(inv, q.To)
	}
}

func (q *Question) selectSubjects(inv *inventory.Inventory, wanted []objectref.Ref, preferred string) (selected []subject, err error) {
	if len(wanted) == 0 {
		return subjectsOf(inv.Clients), nil
	}
	all := subjectsOf(slices.Concat(inv.Clients, inv.Others))
	for _, account := range inv.Accounts() {
		all = append(all, subject{account: account})
	}
	for _, one := range wanted {
		found, err := objectref.Select(one, preferred, all, subject.names)
		if err == nil && len(found) == 0 {
			found, err = q.unseen(inv, one, preferred)
		}
		if err != nil {
			return nil, err
		}
		selected = append(selected, found...)
	}
	return selected, nil
}

// unseen handles an argument that matches nothing. A service account has a principal even so.
func (q *Question) unseen(inv *inventory.Inventory, wanted objectref.Ref, preferred string) ([]subject, error) {
	if wanted.IsAccount() && wanted.Namespace == "" {
		wanted.Namespace = preferred
	}
	known := wanted.Namespace == "" || inv.HasNamespace(wanted.Namespace)
	switch {
	case wanted.IsAccount() && wanted.Namespace == "":
		return nil, fmt.Errorf("the namespace of service account %s is unknown; set it with --namespace", wanted.Name)
	case wanted.IsAccount():
		if !known {
			q.Notify(fmt.Errorf("namespace %s is not in the input", wanted.Namespace))
		}
		return []subject{{account: objectref.AccountOf("ns/" + wanted.Namespace + "/sa/" + wanted.Name)}}, nil
	case !known:
		return nil, fmt.Errorf("%s is neither a file nor a workload: namespace %s is not in the input", wanted, wanted.Namespace)
	case inv.Roles.Live:
		return nil, noPodsError(inv, wanted)
	default:
		return nil, fmt.Errorf("%s is neither a file nor a workload%s of the manifests", wanted, wanted.Where())
	}
}
