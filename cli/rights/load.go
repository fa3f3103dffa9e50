package rights

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/inventory"
	"github.com/sluice-dev/sluice/internal/ops/live"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/pipeline"
)

// load reads the ACLs from --acls and the brokers, or else from the Kubernetes cluster. wanted
// lists the workloads to load from that cluster as well.
func (r *aclOptions) load(ctx context.Context, wanted ...objectRef) (*inventory.Set, error) {
	switch fromFiles := len(r.acls) > 0 || r.brokers.given(); {
	case !fromFiles && r.queriesCluster:
		return r.loadFromCluster(ctx, wanted...)
	case !fromFiles:
		return nil, errors.New("specify the source of the ACLs with --acls, --bootstrap or --live")
	}
	all, err := r.read(ctx, r.acls, r.brokers.given())
	if err != nil {
		return nil, err
	}
	return all, all.Undecided
}

// loadFor is like load. If the files do not show who the client of --as is, it also reads that
// from the Kubernetes cluster.
func (q *canIOptions) loadFor(ctx context.Context, wanted ...objectRef) (*inventory.Set, error) {
	if q.as == "" && len(wanted) == 0 || len(q.ContextFiles) > 0 || len(q.acls) == 0 && !q.brokers.given() {
		return q.load(ctx, wanted...)
	}
	running := &inventory.Inventory{}
	if q.brokers.live {
		if err := loadCluster(ctx, running, q.App, &q.connection, wanted...); err != nil {
			return nil, fmt.Errorf("--as: %w; to name the client directly, use --principal", err)
		}
		running.PlaceUsers()
		q.brokers.preferred = func(cluster *live.Cluster) bool { return q.isClientOf(running, cluster) }
	}
	all, err := q.load(ctx)
	if err != nil {
		return nil, err
	}
	if q.brokers.live {
		keepCluster(running, q.brokers.chosen)
		if err := q.addRunning(all, running, wanted); err != nil {
			return nil, err
		}
		q.assumeListener(all.Inventory)
		return all, nil
	}
	if q.showsClient(all, wanted) {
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
	if err := loadCluster(ctx, running, q.App, &q.connection, wanted...); err != nil {
		return nil, err
	}
	running.PlaceUsers()
	running.Listeners = slices.DeleteFunc(running.Listeners, func(listener pods.ClientListener) bool {
		config := running.ConfigOf(&listener)
		return config != nil && !q.MatchesCluster(config.Cluster)
	})
	if err := errors.Join(q.addRunning(all, running, wanted), q.addRunningConfig(all, running)); err != nil {
		return nil, err
	}
	return all, all.Undecided
}

// showsClient reports whether the files have the objects that determine the principal.
func (q *canIOptions) showsClient(all *inventory.Set, wanted []objectRef) bool {
	inv := all.Inventory
	switch {
	case q.User != "":
		return len(inv.Users()) > 0
	case len(wanted) == 0:
		return len(inv.Listeners) > 0
	}
	return !slices.ContainsFunc(wanted, func(one objectRef) bool {
		if isOperatorClient(one.kind) {
			return len(inv.OperatorClients) == 0
		}
		return !q.hasClient(inv, one) || q.principal == "" && len(inv.Listeners) == 0
	})
}

func (q *canIOptions) hasClient(inv *inventory.Inventory, wanted objectRef) bool {
	return slices.ContainsFunc(slices.Concat(inv.Clients, inv.Others), func(client *pipeline.Client) bool {
		return client.Object.Name == wanted.name && strings.EqualFold(client.Object.Kind, wanted.kind) && (q.Namespace == "" || client.Object.Namespace == q.Namespace)
	})
}

// addRunning adds the clients, listeners and KafkaUsers of the Kubernetes cluster where the files
// have none. It adds no ACLs.
func (q *canIOptions) addRunning(all *inventory.Set, running *inventory.Inventory, wanted []objectRef) error {
	inv := all.Inventory
	inv.Clients = append(inv.Clients, slices.DeleteFunc(slices.Clone(running.Clients), func(client *pipeline.Client) bool {
		return q.hasClient(inv, objectRef{client.Object.Kind, client.Object.Name})
	})...)
	if len(inv.Listeners) == 0 {
		inv.Listeners = running.Listeners
		inv.Resolve = running.Resolve
		inv.Rejection = running.Rejection
	}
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
	for _, one := range wanted {
		if !isOperatorClient(one.kind) && !q.hasClient(inv, one) {
			return fmt.Errorf("%s has no running pods; check its name and --namespace", one)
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
	if _, workload := parseRef(q.as); workload && len(q.listenersInUse(inv)) == 0 {
		at := reachable[0].Addresses[0]
		q.to = app.Address{Host: at.Service + "." + at.Namespace, Port: at.Port}
		q.Warn(fmt.Errorf("%s refers to no address of these brokers, so the answer is for %s", q.as, at))
	}
}

// listenersInUse returns the listeners on which the client of --as may arrive.
func (q *canIOptions) listenersInUse(inv *inventory.Inventory) (used []*pods.ClientListener) {
	for _, client := range inv.Clients {
		if q.Namespace != "" && client.Object.Namespace != q.Namespace {
			continue
		}
		for _, endpoint := range inv.EndpointsOf(client, links.Address(q.to)) {
			used = append(used, endpoint.Listener)
		}
	}
	if _, workload := parseRef(q.as); workload {
		return used
	}
	for i := range inv.Listeners {
		listener := &inv.Listeners[i]
		ofUser := func(grant inventory.Source) bool {
			return grant.Object.Name == q.User && grant.Cluster == listener.Cluster && (q.Namespace == "" || grant.Object.Namespace == q.Namespace)
		}
		if q.User == "" && listener.By == pods.KnownByMesh || q.User != "" && slices.ContainsFunc(inv.Grants, ofUser) {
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

// isClientOf reports whether the client of --as may use a Kafka cluster.
func (q *canIOptions) isClientOf(running *inventory.Inventory, cluster *live.Cluster) bool {
	return slices.ContainsFunc(q.listenersInUse(running), func(listener *pods.ClientListener) bool { return belongsTo(listener, cluster) })
}

// keepCluster drops the listeners and KafkaUsers of other Kafka clusters.
func keepCluster(inv *inventory.Inventory, cluster *live.Cluster) {
	inv.Listeners = slices.DeleteFunc(inv.Listeners, func(listener pods.ClientListener) bool { return !belongsTo(&listener, cluster) })
	inv.Grants = slices.DeleteFunc(inv.Grants, func(grant inventory.Source) bool { return !cluster.Matches(grant.Cluster.Name) })
}

func belongsTo(listener *pods.ClientListener, cluster *live.Cluster) bool {
	return listener.Brokers.Namespace == cluster.Namespace && (cluster.Matches(listener.Cluster.Name) ||
		slices.ContainsFunc(cluster.Brokers, func(broker *live.Broker) bool { return broker.Object == listener.Brokers }))
}
