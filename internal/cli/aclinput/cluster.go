package aclinput

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/kube/fallback"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/mesh"
)

// WithFallback lets a command work for a user who may read only one namespace: the first one named, or
// else that of the kubeconfig.
func (r *Reader) WithFallback(ctx context.Context, namespaces ...string) context.Context {
	return fallback.With(ctx, cmp.Or(cmp.Or(namespaces...), r.Connection.Cluster.Namespace()))
}

// loadCluster reads the ACL sources, the running brokers and the wanted workloads from the Kubernetes cluster.
// After an error, the inventory has what could be read.
func (r *Reader) loadCluster(ctx context.Context, wanted system.Wanted) (*inventory.Inventory, error) {
	if len(r.ContextFiles) > 0 {
		return &inventory.Inventory{}, errors.New("--context-file can only be used with manifests, not when reading from the cluster")
	}
	state, settings, err := r.Connection.Look(ctx, r.App)
	if err != nil {
		return &inventory.Inventory{}, err
	}
	pods, unread := state.Running(ctx)
	live := system.Live{Settings: settings, State: state, List: state.ObjectsOf, Pods: pods}
	source, err := live.ACLs(ctx, wanted, func(ctx context.Context, namespace string) (*teamstatus.Status, error) {
		reader, err := Connect(ctx, r.Connection.Cluster)
		if err != nil {
			return nil, err
		}
		return teamstatus.Read(ctx, reader, namespace)
	})
	inv := system.Load(source).Inventory(ctx)
	return inv, cmp.Or(err, errors.Join(errors.Join(inv.Unread...), unread))
}

// ReadCluster reads the ACLs from the objects in the Kubernetes cluster.
func (r *Reader) ReadCluster(ctx context.Context) (*inventory.Set, error) {
	inv, err := r.loadCluster(ctx, system.Wanted{Running: r.Workloads()})
	if err != nil {
		return nil, fmt.Errorf("%w; to read the ACLs from another source, use -f or --bootstrap", err)
	}
	all := &inventory.Set{Inventory: inv}
	return all, r.finishCluster(ctx, all)
}

// finishCluster chooses the Kafka cluster among the objects of loadCluster, and adds its ACLs.
func (r *Reader) finishCluster(ctx context.Context, all *inventory.Set) error {
	if err := r.Choose(ctx, all, r.Connection.Cluster.Namespace()); err != nil {
		return err
	}
	switch {
	case all.Undecided != nil, all.Hidden != nil:
	case all.Managed:
		if slices.ContainsFunc(all.Inventory.Brokers, func(one *inventory.BrokerConfig) bool {
			return r.MatchesCluster(one.Cluster) && one.UserOperator != nil && one.UserOperator.SparesWildcard != mesh.No
		}) {
			all.Doubts = append(all.Doubts, errors.New("before Strimzi 0.48, the User Operator keeps manually created ACLs of User:* and User:ANONYMOUS; use --live or --bootstrap to include them"))
		}
	case len(all.Objects)+len(all.Bindings) == 0 && !r.UsesRoles(all):
		return errors.New("no objects in this cluster define ACLs; pass the output of kafka-acls.sh --list with -f, or query a broker with --bootstrap")
	default:
		all.Doubts = append(all.Doubts, errors.New("manually created ACLs are not visible in the cluster's objects; use --bootstrap or --acls to include them"))
	}
	return cmp.Or(all.Undecided, r.Finish(all))
}

// ReadWithClient is like ReadAny. If the files do not show who the client of --as is, it also reads that
// from the Kubernetes cluster.
func (r *Reader) ReadWithClient(ctx context.Context) (*inventory.Set, error) {
	if r.As == "" && len(r.Workloads()) == 0 || len(r.ContextFiles) > 0 || len(r.Files) == 0 && !r.Brokers.Given() {
		return r.ReadAny(ctx)
	}
	var running *inventory.Inventory
	if r.Brokers.Live {
		var err error
		if running, err = r.loadRunning(ctx); err != nil {
			return nil, fmt.Errorf("--as: %w; to name the client directly, use --principal", err)
		}
		r.Brokers.preferred = func(c *inventory.Cluster) bool { return slices.ContainsFunc(r.ListenersInUse(running), c.Has) }
	}
	all, err := r.ReadAny(ctx)
	if err != nil {
		return nil, err
	}
	if r.Brokers.Live {
		running.Keep(r.Brokers.Chosen.Cluster)
		if err := r.AddRunning(all, running, true); err != nil {
			return nil, err
		}
		r.AssumeListener(all.Inventory)
		return all, nil
	}
	if r.ShowsClient(all) {
		return all, nil
	}
	config, err := r.Connection.Cluster.Config()
	if err != nil {
		if r.Connection.Cluster.Kubeconfig+r.Connection.Cluster.Context == "" {
			err = nil // there is no cluster, and the caller says what the files lack
		}
		return all, err
	}
	r.Warn(fmt.Errorf("reading the client and its brokers from the cluster at %s; to work offline, pass their manifests with --context-file", config.Host))
	if running, err = r.loadRunning(ctx); err != nil {
		return nil, err
	}
	running.Listeners = slices.DeleteFunc(running.Listeners, func(listener pods.ClientListener) bool {
		config := running.ConfigOf(&listener)
		return config != nil && !r.MatchesCluster(config.Cluster)
	})
	if err := errors.Join(r.AddRunning(all, running, false), r.AddRunningConfig(all, running)); err != nil {
		return nil, err
	}
	return all, all.Undecided
}

// loadRunning reads the client and its brokers from the Kubernetes cluster.
func (r *Reader) loadRunning(ctx context.Context) (*inventory.Inventory, error) {
	running, err := r.loadCluster(ctx, system.Wanted{Running: r.Workloads()})
	if err == nil {
		r.Pin(running, r.Connection.Cluster.Namespace())
	}
	return running, err
}

// Connect returns a client of the Kubernetes cluster.
func Connect(ctx context.Context, to kube.Cluster) (client.Reader, error) {
	config, err := to.Config()
	if err == nil {
		err = kube.Ping(ctx, config)
	}
	if err != nil {
		return nil, err
	}
	config.Timeout = kube.RequestTimeout
	return kube.NewClient(config)
}

// ReadClients returns the inventory of some files or, without any, that of the Kubernetes cluster with the workloads
// that the references may mean. preferred is then the kubeconfig's namespace.
func (r *Reader) ReadClients(ctx context.Context, files []string, wanted []objectref.Ref) (inv *inventory.Inventory, preferred string, err error) {
	if len(files) > 0 || len(wanted) > 0 && len(r.ContextFiles) > 0 {
		deployment, err := r.Deployment(ctx, files)
		if err == nil {
			inv, err = r.Inventory(ctx, deployment.Inputs)
		}
		return inv, "", err
	}
	candidates := slices.Clone(wanted)
	for _, one := range wanted {
		candidates = append(candidates, objectref.Ref{Name: one.Name}, objectref.Account("", one.Name))
	}
	if len(wanted) == 0 {
		candidates = []objectref.Ref{{Namespace: r.Namespace}}
	}
	if inv, err = r.loadCluster(r.WithFallback(ctx, candidates[0].Namespace, r.Namespace), system.Wanted{Running: candidates}); err != nil {
		return nil, "", fmt.Errorf("%w; to read manifests instead, pass them with -f", err)
	}
	return inv, r.Connection.Cluster.Namespace(), nil
}
