package aclquery

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
)

// This file completes ACLs from files or brokers with the client and its listeners in the Kubernetes cluster.

// ShowsClient reports whether the files have the objects that determine the principal.
func (q *Question) ShowsClient(all *inventory.Set) bool {
	inv, wanted := all.Inventory, q.Workloads()
	switch {
	case q.User != "":
		return len(inv.Users()) > 0
	case len(wanted) == 0:
		return len(inv.Listeners) > 0
	}
	return !slices.ContainsFunc(wanted, func(one objectref.Ref) bool {
		if inventory.IsOperatorClient(one) {
			return len(inv.OperatorClients) == 0
		}
		return !inv.HasClient(one) || q.Principal == "" && len(inv.Listeners) == 0
	})
}

// AddRunning adds the clients, listeners and KafkaUsers of the Kubernetes cluster where the files
// have none. It adds no ACLs. chosen is true if running has only those of one Kafka cluster.
func (q *Question) AddRunning(all *inventory.Set, running *inventory.Inventory, chosen bool) error {
	inv := all.Inventory
	inv.Clients = append(inv.Clients, slices.DeleteFunc(slices.Clone(running.Clients), func(client *links.Client) bool {
		return inv.HasClient(objectref.Ref{Kind: objectref.To(client.Object).Kind, Namespace: q.DefaultNamespace, Name: client.Object.Name})
	})...)
	if len(inv.Listeners) == 0 {
		inv.Listeners = running.Listeners
		inv.Resolve = running.Resolve
		inv.Connect = running.Connect
	}
	inv.AddRunning(running)
	if len(inv.OperatorClients) == 0 {
		inv.OperatorClients = running.OperatorClients
	}
	if len(inv.Users()) == 0 {
		for _, grant := range running.Grants {
			if grant.Principal != "" && (chosen || q.MatchesCluster(grant.Cluster)) {
				inv.Grants, all.Objects = append(inv.Grants, grant), append(all.Objects, grant.ACLSource)
			}
		}
	}
	for _, one := range q.Workloads() {
		if !inventory.IsOperatorClient(one) && !inv.HasClient(one) {
			return noPodsError(inv, one)
		}
	}
	return nil
}

// AssumeListener sets --to for a workload whose config shows no broker, if the brokers have only one
// kind of listener: it has the same principal on all of them.
func (q *Question) AssumeListener(inv *inventory.Inventory) {
	reachable := slices.DeleteFunc(slices.Clone(inv.Listeners), func(listener pods.ClientListener) bool { return len(listener.Addresses) == 0 })
	if q.To.Host != "" || len(reachable) == 0 || slices.ContainsFunc(reachable, func(listener pods.ClientListener) bool { return listener.By != reachable[0].By }) {
		return
	}
	if q.Client.IsWorkload() && len(q.ListenersInUse(inv)) == 0 {
		at := reachable[0].Addresses[0]
		q.To = links.Address{Host: at.Service + "." + at.Namespace, Port: at.Port}
		q.Notify(fmt.Errorf("%s refers to no address of these brokers, so the answer is for %s", q.As, at))
	}
}

// ListenersInUse returns the listeners on which the client of --as may arrive.
func (q *Question) ListenersInUse(inv *inventory.Inventory) (used []*pods.ClientListener) {
	for _, client := range inv.Clients {
		if q.Client.Namespace != "" && client.Object.Namespace != q.Client.Namespace {
			continue
		}
		for _, endpoint := range inv.EndpointsOf(client, q.To) {
			used = append(used, endpoint.Listener)
		}
	}
	if q.Client.IsWorkload() {
		return used
	}
	for i := range inv.Listeners {
		listener := &inv.Listeners[i]
		ofUser := func(grant inventory.Source) bool {
			return grant.Object.Name == q.User && grant.Cluster == listener.Cluster && (q.UserNamespace == "" || grant.Object.Namespace == q.UserNamespace)
		}
		if q.User == "" && inventory.KnowsAccounts(listener) || q.User != "" && slices.ContainsFunc(inv.Grants, ofUser) {
			used = append(used, listener)
		}
	}
	return used
}

// AddRunningConfig adds the config of the running brokers that the client uses, unless the files
// have one.
func (q *Question) AddRunningConfig(all *inventory.Set, running *inventory.Inventory) error {
	if all.Configured {
		return nil
	}
	used := &inventory.Inventory{}
	for _, listener := range q.ListenersInUse(all.Inventory) {
		if config := running.ConfigOf(listener); config != nil && !slices.Contains(used.Brokers, config) {
			used.Brokers = append(used.Brokers, config)
		}
	}
	names, brokers := q.Clusters(used)
	if len(names) > 1 {
		return fmt.Errorf("the client may use several Kafka clusters (%s); select one with --cluster", strings.Join(names, ", "))
	}
	described := slices.ContainsFunc(brokers, (*inventory.BrokerConfig).IsResource)
	for _, config := range brokers {
		q.Configure(all, config, described)
	}
	if len(brokers) > 0 && !all.Partitions.Off { // which only a broker's own answer or a flag can have shown
		q.SetSupport(all, brokers)
	}
	all.Proxied = len(brokers) > 0 && !slices.ContainsFunc(brokers, func(config *inventory.BrokerConfig) bool { return !config.Proxied })
	return nil
}
