package audit

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/kube/fallback"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

// ObjectsOf lists the objects of a kind in all namespaces. It returns none if the cluster does not
// serve the kind.
func (c *Cluster) ObjectsOf(ctx context.Context, kind surroundings.Kind) (all []surroundings.Object, err error) {
	if c.watched != nil {
		return c.watched.List(ctx, kind)
	}
	mapping, err := c.reader.RESTMapper().RESTMapping(schema.GroupKind{Group: kind.Group, Kind: kind.Name})
	if meta.IsNoMatchError(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading objects of kind %s: %w", kind.Name, err)
	}
	if err := c.eachObjectIn(ctx, mapping.GroupVersionKind, nil, func(raw []byte) error {
		root, err := document.ParseJSON(raw)
		all = append(all, surroundings.Object{Root: root})
		return err
	}); err != nil {
		return nil, err
	}
	return all, nil
}

const podsElsewhereUnread = "the pods of other namespaces were not read, so connections to their brokers are unknown; this needs permission to list pods in all namespaces"

// Network builds the connection graph of the running cluster. It has the pods of all namespaces if they
// may be listed, because a connection depends on both ends. A kind that cannot be listed is a gap in its state.
func (c *Cluster) Network(ctx context.Context, s settings.Settings) (*graph.Network, error) {
	loaded, err := c.load(ctx, s, nil)
	if err != nil {
		return nil, err
	}
	network, err := loaded.Network(ctx)
	if err != nil || c.before == nil {
		return network, err
	}
	before, err := c.before.Network(ctx, s)
	if err != nil {
		return nil, err
	}
	network.MovesFrom(before, c.moved.Assumption())
	return network, nil
}

// load returns the system of the running cluster, with the pods of each workload grouped by their variant,
// which is system.MeshVariant if it is nil.
func (c *Cluster) load(ctx context.Context, s settings.Settings, variant func(pod *document.Node) string) (*system.System, error) {
	var unlisted []string
	pods, err := c.newestPods(ctx, nil, variant)
	if apierrors.IsForbidden(err) && len(c.names.Namespaces) > 0 {
		unlisted = append(unlisted, podsElsewhereUnread)
		pods, err = c.newestPods(ctx, c.names.Namespaces, variant)
	} else if fallback.Of(ctx).Missed("pods", "") != nil {
		unlisted = append(unlisted, podsElsewhereUnread)
	}
	if err != nil {
		return nil, err
	}
	live := system.Live{Settings: s, State: c.moved.State(c.snapshot(surroundings.Kind{})), List: c.ObjectsOf, Pods: pods}
	return system.Load(live.Connections(ctx, unlisted...)), ctx.Err()
}
