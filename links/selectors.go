package links

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// selectorPaths leads from spec to the labels that an object requires of the pods that it applies to.
var selectorPaths = map[surroundings.Kind][]string{
	surroundings.AuthorizationPolicy: {"selector", "matchLabels"},
	surroundings.EnvoyFilter:         {"workloadSelector", "labels"},
	surroundings.NetworkPolicy:       {"podSelector", "matchLabels"},
	surroundings.PeerAuthentication:  {"selector", "matchLabels"},
	surroundings.ProxyConfig:         {"selector", "matchLabels"},
	surroundings.Sidecar:             {"workloadSelector", "labels"},
	surroundings.TrafficExtension:    {"selector", "matchLabels"},
	surroundings.WasmPlugin:          {"selector", "matchLabels"},
}

func requiredLabels(object surroundings.Object) *document.Node {
	return object.Root.Get("spec").At(selectorPaths[surroundings.KindOf(object.Root)]...)
}

// selects returns a test for whether an object's selector matches an end's pods.
func (e *End) selects() func(surroundings.Object) bool {
	return func(object surroundings.Object) bool {
		return surroundings.HasLabels(e.labels(), requiredLabels(object))
	}
}

type selectorScope struct {
	kind      surroundings.Kind
	namespace string
}

// selectorIndex holds the objects of one kind and namespace by the first label that they require.
type selectorIndex struct {
	objects  []surroundings.Object
	required []*document.Node
	byLabel  map[labelKey][]int
}

// selecting returns the objects of a kind in a namespace whose required labels a pod has, sorted by
// name. The result must not be modified.
func (t *Tracer) selecting(ctx context.Context, kind surroundings.Kind, namespace string, labels *document.Node) (found []surroundings.Object) {
	x := cached(t.selectors, selectorScope{kind, namespace}, func() *selectorIndex {
		x := &selectorIndex{byLabel: map[labelKey][]int{}}
		x.objects, _ = t.state.Objects(ctx, kind, namespace)
		for i, object := range x.objects {
			required, key := requiredLabels(object), labelKey{}
			if entries := required.Entries(); len(entries) > 0 && entries[0].Text() != "" {
				key = labelKey{key: entries[0].Key, value: entries[0].Text()}
			}
			x.required, x.byLabel[key] = append(x.required, required), append(x.byLabel[key], i)
		}
		return x
	})
	if len(x.objects) == 0 {
		return nil
	}
	candidates := slices.Clone(x.byLabel[labelKey{}])
	for _, label := range labels.Entries() {
		candidates = append(candidates, x.byLabel[labelKey{key: label.Key, value: label.Text()}]...)
	}
	slices.Sort(candidates)
	for _, i := range slices.Compact(candidates) {
		if surroundings.HasLabels(labels, x.required[i]) {
			found = append(found, x.objects[i])
		}
	}
	return found
}

// scopesOf returns the namespaces whose Istio objects apply to an end: its own and the mesh's root.
func (t *Tracer) scopesOf(ctx context.Context, e *End) []string {
	if root := t.state.Mesh(ctx).RootNamespace; root != "" && root != e.Object.Namespace {
		return []string{e.Object.Namespace, root}
	}
	return []string{e.Object.Namespace}
}

// targetsGateway reports whether an object applies to a gateway or waypoint instead of sidecars.
func targetsGateway(object surroundings.Object) bool {
	spec := object.Root.Get("spec")
	return spec.Get("targetRef") != nil || len(spec.Get("targetRefs").Items()) > 0
}
