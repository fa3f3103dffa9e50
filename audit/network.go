package audit

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/kube/fallback"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/network/unwatched"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

// ObjectsOf lists the objects of a kind in all namespaces. It returns none if the cluster does not
// serve the kind.
func (c *Cluster) ObjectsOf(ctx context.Context, kind surroundings.Kind) (all []surroundings.Object, err error) {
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
	inputs, err := c.readNetwork(ctx, s, meshVariant)
	if err != nil {
		return nil, err
	}
	network, err := inputs.build(ctx)
	if err != nil {
		return nil, err
	}
	if c.before != nil {
		before, err := c.before.Network(ctx, s)
		if err != nil {
			return nil, err
		}
		network.MovesFrom(before, c.moved.Assumption())
	}
	return network, nil
}

// networkInputs is what has been read for a Network.
type networkInputs struct {
	settings settings.Settings
	state    surroundings.Surroundings
	requests []pipeline.Request
	unlisted []string
}

// readNetwork groups the pods of each workload by their variant.
func (c *Cluster) readNetwork(ctx context.Context, s settings.Settings, variant func(pod *document.Node) string) (*networkInputs, error) {
	var unlisted []string
	requests, err := c.newestPods(ctx, nil, variant)
	if apierrors.IsForbidden(err) && len(c.names.Namespaces) > 0 {
		unlisted = append(unlisted, podsElsewhereUnread)
		requests, err = c.newestPods(ctx, c.names.Namespaces, variant)
	} else if fallback.Of(ctx).Missed("pods", "") != nil {
		unlisted = append(unlisted, podsElsewhereUnread)
	}
	if err != nil {
		return nil, err
	}
	stateKinds := append(slices.Clip(surroundings.ConnectionKinds), surroundings.StrimziNodePool)
	lists := unwatched.Read(ctx, c.ObjectsOf, slices.Concat(stateKinds, resourceKinds)...)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	for _, resource := range append(lists.Of(surroundings.ServiceEntry, surroundings.VirtualService), lists.Of(resourceKinds...)...) {
		requests = append(requests, pipeline.Request{Root: resource.Root, SkipMutators: true})
	}
	for _, kind := range resourceKinds {
		if gap, ok := lists.Gaps[kind]; ok && kind != surroundings.StrimziUser {
			unlisted = append(unlisted, gap.Message)
		}
	}
	state := lists.Over(surroundings.WithSettings(c.moved.State(&snapshot{Cluster: c}), s.Mesh), stateKinds...)
	return &networkInputs{s, state, requests, unlisted}, nil
}

func (in *networkInputs) build(ctx context.Context) (*graph.Network, error) {
	network, err := graph.New(ctx, pipeline.New(in.settings, in.state), in.requests, nil, graph.Running)
	if err == nil {
		network.Unlisted = append(network.Unlisted, in.unlisted...)
	}
	return network, err
}

// resourceKinds are the resources that describe clients, servers and users.
var resourceKinds = slices.Concat([]surroundings.Kind{
	surroundings.StrimziKafka, surroundings.KoperatorCluster, surroundings.StrimziUser, surroundings.ScaledObject, surroundings.ScaledJob,
	surroundings.StrimziConnect, surroundings.StrimziMirrorMaker, surroundings.StrimziBridge,
}, operator.Connectors, []surroundings.Kind{{Group: "dapr.io", Name: "Component"}})
