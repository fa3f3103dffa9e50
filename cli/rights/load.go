package rights

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
)

// load reads the ACLs from --acls and the brokers, or else from the Kubernetes cluster. wanted
// lists the workloads to load from that cluster as well.
func (r *aclOptions) load(ctx context.Context, wanted ...objectref.Ref) (*inventory.Set, error) {
	if len(r.acls) == 0 && !r.brokers.given() {
		return r.loadFromCluster(ctx, wanted...)
	}
	all, err := r.read(ctx, r.acls, r.brokers.given())
	if err != nil {
		return nil, err
	}
	return all, all.Undecided
}

// loadFor is like load. If the files do not show who the client of --as is, it also reads that
// from the Kubernetes cluster.
func (q *canIOptions) loadFor(ctx context.Context) (*inventory.Set, error) {
	wanted := q.workloads()
	if q.as == "" && len(wanted) == 0 || len(q.ContextFiles) > 0 || len(q.acls) == 0 && !q.brokers.given() {
		return q.load(ctx, wanted...)
	}
	var running *inventory.Inventory
	if q.brokers.live {
		var err error
		if running, err = q.loadRunning(ctx); err != nil {
			return nil, fmt.Errorf("--as: %w; to name the client directly, use --principal", err)
		}
		q.brokers.preferred = func(c *inventory.Cluster) bool { return slices.ContainsFunc(q.listenersInUse(running), c.Has) }
	}
	all, err := q.load(ctx)
	if err != nil {
		return nil, err
	}
	if q.brokers.live {
		running.Keep(q.brokers.chosen.Cluster)
		if err := q.addRunning(all, running); err != nil {
			return nil, err
		}
		q.assumeListener(all.Inventory)
		return all, nil
	}
	if q.showsClient(all) {
		return all, nil
	}
	config, err := q.connection.Cluster.Config()
	if err != nil {
		if q.connection.Cluster.Kubeconfig+q.connection.Cluster.Context == "" {
			err = nil // there is no cluster, and the caller says what the files lack
		}
		return all, err
	}
	q.Warn(fmt.Errorf("reading the client and its brokers from the cluster at %s; to work offline, pass their manifests with --context-file", config.Host))
	if running, err = q.loadRunning(ctx); err != nil {
		return nil, err
	}
	running.Listeners = slices.DeleteFunc(running.Listeners, func(listener pods.ClientListener) bool {
		config := running.ConfigOf(&listener)
		return config != nil && !q.MatchesCluster(config.Cluster)
	})
	if err := errors.Join(q.addRunning(all, running), q.addRunningConfig(all, running)); err != nil {
		return nil, err
	}
	return all, all.Undecided
}

// loadRunning reads the client and its brokers from the Kubernetes cluster.
func (q *canIOptions) loadRunning(ctx context.Context) (*inventory.Inventory, error) {
	running, err := loadCluster(ctx, q.App, &q.connection, system.Wanted{Running: q.workloads()})
	if err == nil {
		q.pin(running, q.connection.Cluster.Namespace())
	}
	return running, err
}

// showsClient reports whether the files have the objects that determine the principal.
func (q *canIOptions) showsClient(all *inventory.Set) bool {
	inv, wanted := all.Inventory, q.workloads()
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
		return !inv.HasClient(one) || q.principal == "" && len(inv.Listeners) == 0
	})
}

// addRunning adds the clients, listeners and KafkaUsers of the Kubernetes cluster where the files
// have none. It adds no ACLs.
func (q *canIOptions) addRunning(all *inventory.Set, running *inventory.Inventory) error {
	inv := all.Inventory
	inv.Clients = append(inv.Clients, slices.DeleteFunc(slices.Clone(running.Clients), func(client *links.Client) bool {
		return inv.HasClient(objectref.Ref{Kind: objectref.To(client.Object).Kind, Namespace: q.Namespace, Name: client.Object.Name})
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
			if grant.Principal != "" && (q.brokers.live || q.MatchesCluster(grant.Cluster)) {
				inv.Grants, all.Objects = append(inv.Grants, grant), append(all.Objects, grant.ACLSource)
			}
		}
	}
	for _, one := range q.workloads() {
		if !inventory.IsOperatorClient(one) && !inv.HasClient(one) {
			return noPodsError(inv, one)
		}
	}
	return nil
}

// assumeListener sets --to for a workload whose config shows no broker, if the brokers have only one
// kind of listener: it has the same principal on all of them.
func (q *canIOptions) assumeListener(inv *inventory.Inventory) {
	reachable := slices.DeleteFunc(slices.Clone(inv.Listeners), func(listener pods.ClientListener) bool { return len(listener.Addresses) == 0 })
	if q.to.Host != "" || len(reachable) == 0 || slices.ContainsFunc(reachable, func(listener pods.ClientListener) bool { return listener.By != reachable[0].By }) {
		return
	}
	if q.client.IsWorkload() && len(q.listenersInUse(inv)) == 0 {
		at := reachable[0].Addresses[0]
		q.to = app.Address{Host: at.Service + "." + at.Namespace, Port: at.Port}
		q.Warn(fmt.Errorf("%s refers to no address of these brokers, so the answer is for %s", q.as, at))
	}
}

// listenersInUse returns the listeners on which the client of --as may arrive.
func (q *canIOptions) listenersInUse(inv *inventory.Inventory) (used []*pods.ClientListener) {
	for _, client := range inv.Clients {
		if q.client.Namespace != "" && client.Object.Namespace != q.client.Namespace {
			continue
		}
		for _, endpoint := range inv.EndpointsOf(client, links.Address(q.to)) {
			used = append(used, endpoint.Listener)
		}
	}
	if q.client.IsWorkload() {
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

// addRunningConfig adds the config of the running brokers that the client uses, unless the files
// have one.
func (q *canIOptions) addRunningConfig(all *inventory.Set, running *inventory.Inventory) error {
	if all.Configured {
		return nil
	}
	used := &inventory.Inventory{}
	for _, listener := range q.listenersInUse(all.Inventory) {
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
