package rights

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/kube/fallback"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/mesh"
)

// loadCluster reads the ACL sources, the running brokers and the wanted workloads from the Kubernetes cluster.
// After an error, the inventory has what could be read.
func loadCluster(ctx context.Context, a *app.App, connection *cluster.ConnectionFlags, wanted system.Wanted) (*inventory.Inventory, error) {
	if len(a.ContextFiles) > 0 {
		return &inventory.Inventory{}, errors.New("--context-file can only be used with manifests, not when reading from the cluster")
	}
	state, settings, err := connection.Look(ctx, a)
	if err != nil {
		return &inventory.Inventory{}, err
	}
	pods, unread := state.Running(ctx)
	live := system.Live{Settings: settings, State: state, List: state.ObjectsOf, Pods: pods}
	source, err := live.ACLs(ctx, wanted, func(ctx context.Context, namespace string) (*teamstatus.Status, error) {
		reader, err := connect(ctx, connection.Cluster)
		if err != nil {
			return nil, err
		}
		return teamstatus.Read(ctx, reader, namespace)
	})
	inv := system.Load(source).Inventory(ctx)
	return inv, cmp.Or(err, errors.Join(errors.Join(inv.Unread...), unread))
}

// loadFromCluster reads the ACLs from the objects in the Kubernetes cluster.
func (r *aclOptions) loadFromCluster(ctx context.Context, wanted ...objectref.Ref) (*inventory.Set, error) {
	inv, err := loadCluster(ctx, r.App, &r.connection, system.Wanted{Running: wanted})
	if err != nil {
		return nil, fmt.Errorf("%w; to read the ACLs from another source, use -f or --bootstrap", err)
	}
	all := &inventory.Set{Inventory: inv}
	return all, r.finishCluster(all)
}

// finishCluster chooses the Kafka cluster among the objects of loadCluster, and adds its ACLs.
func (r *aclOptions) finishCluster(all *inventory.Set) error {
	if r.inspect != nil {
		r.inspect(all.Inventory, r.connection.Cluster.Namespace())
	}
	if err := r.choose(all); err != nil {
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
	case len(all.Objects)+len(all.Bindings) == 0 && !r.selected().UsesRoles(all):
		return errors.New("no objects in this cluster define ACLs; pass the output of kafka-acls.sh --list with -f, or query a broker with --bootstrap")
	default:
		all.Doubts = append(all.Doubts, errors.New("manually created ACLs are not visible in the cluster's objects; use --bootstrap or --acls to include them"))
	}
	return cmp.Or(all.Undecided, r.selected().Finish(all))
}

// withFallback lets a command work for a user who may read only one namespace: the first one named, or
// else that of the kubeconfig.
func withFallback(ctx context.Context, connection *cluster.ConnectionFlags, namespaces ...string) context.Context {
	return fallback.With(ctx, cmp.Or(cmp.Or(namespaces...), connection.Cluster.Namespace()))
}
