package audit

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/pipeline"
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
	if err == nil {
		err = c.each(ctx, mapping.GroupVersionKind, metav1.NamespaceAll, withJSON(func(raw []byte) error {
			root, err := document.ParseJSON(raw)
			all = append(all, surroundings.Object{Root: root})
			return err
		}))
	}
	if err != nil {
		return nil, fmt.Errorf("reading objects of kind %s: %w", kind.Name, err)
	}
	return all, nil
}

// Network builds the connection graph of the running cluster.
func (c *Cluster) Network(ctx context.Context, s settings.Settings) (*pipeline.Network, error) {
	requests, err := c.podGroups(ctx)
	if err != nil {
		return nil, err
	}
	for _, pod := range c.operatorsElsewhere(ctx) {
		requests = append(requests, pipeline.Request{Root: pod.Root, SkipMutators: true})
	}
	resources, err := c.objectsOfKinds(ctx,
		[]surroundings.Kind{surroundings.StrimziKafka, surroundings.StrimziUser, surroundings.ServiceEntry, surroundings.VirtualService},
		// These are optional: the pods of Strimzi's other resources show enough.
		[]surroundings.Kind{surroundings.ScaledObject, surroundings.ScaledJob, surroundings.StrimziConnect, surroundings.StrimziMirrorMaker, surroundings.StrimziBridge})
	if err != nil {
		return nil, err
	}
	for _, resource := range resources {
		requests = append(requests, pipeline.Request{Root: resource.Root, SkipMutators: true})
	}
	policies, err := c.objectsOfKinds(ctx,
		[]surroundings.Kind{surroundings.AuthorizationPolicy, surroundings.Gateway, surroundings.Sidecar}, []surroundings.Kind{surroundings.StrimziNodePool})
	if err != nil {
		return nil, err
	}
	state := surroundings.With(surroundings.WithSettings(c, s.Mesh), policies...)
	return pipeline.New(s, state).Network(ctx, requests, nil, pipeline.Running)
}

// objectsOfKinds lists the objects of several kinds. It leaves out an optional kind that is forbidden.
func (c *Cluster) objectsOfKinds(ctx context.Context, required, optional []surroundings.Kind) (all []surroundings.Object, err error) {
	for _, kind := range slices.Concat(required, optional) {
		found, err := c.ObjectsOf(ctx, kind)
		if err != nil && (!apierrors.IsForbidden(err) || !slices.Contains(optional, kind)) {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}
