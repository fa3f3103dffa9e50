package watched

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/kube/watch"
	"github.com/sluice-dev/sluice/internal/rules/reviewed"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/surroundings"
)

// Snapshot is a cluster at one moment. It implements surroundings.Surroundings, and is safe for concurrent use.
//
// Rules list workloads to find servers, operators and gateways, so the lists of workloads hold only those.
type Snapshot struct {
	pipeline *pipeline.Pipeline
	kinds    map[surroundings.Kind]*kindState
	// mesh has the mesh config of the default revision, and meshes those of all.
	mesh, meshes *surroundings.Files
	namespaces   map[string]*namespaceState
	*selection
}

// next returns the snapshot for other objects.
func (s *Snapshot) next(ctx context.Context, p *pipeline.Pipeline, kinds map[surroundings.Kind]*kindState) *Snapshot {
	if p != s.pipeline {
		s = &Snapshot{selection: &selection{}}
	}
	next := &Snapshot{pipeline: p, kinds: kinds, mesh: s.mesh, meshes: s.meshes, namespaces: s.namespaces, selection: s.selection}
	if s.mesh == nil || !slices.Equal(next.meshConfigs(), s.meshConfigs()) {
		next.readMeshes()
	}
	namespaces, reader := maps.Clone(s.namespaces), next.newReader()
	if namespaces == nil {
		namespaces = map[string]*namespaceState{}
	}
	done := map[string]bool{}
	for _, kind := range summarizedKinds {
		for _, name := range kinds[kind].changedSince(s.kinds[kind]) {
			if !done[name] {
				done[name], namespaces[name] = true, reader.namespace(ctx, name, s.namespaces[name])
			}
		}
	}
	maps.DeleteFunc(namespaces, func(_ string, one *namespaceState) bool { return one == nil })
	if next.namespaces = namespaces; !maps.Equal(namespaces, s.namespaces) || kinds[surroundings.Service] != s.kinds[surroundings.Service] {
		next.selection = next.selectUnits()
	}
	return next
}

func (s *Snapshot) istiod() string { return s.pipeline.Settings().Mesh.RootNamespace }

func (s *Snapshot) meshConfigs() []*watch.Object {
	return slices.DeleteFunc(slices.Clone(s.kinds[surroundings.ConfigMapKind].in(s.istiod())), func(object *watch.Object) bool {
		return !surroundings.MeshConfigMap(object.Name) || object.Tree().At("data", surroundings.MeshConfigKey) == nil
	})
}

func (s *Snapshot) readMeshes() {
	s.mesh, s.meshes = surroundings.NewFiles(s.istiod(), ""), surroundings.NewFiles(s.istiod(), "")
	for _, object := range s.meshConfigs() {
		for doc, err := range document.Read(document.NewFile("", object.JSON())) {
			if err == nil && s.meshes.Add(doc) == nil && !strings.Contains(object.Name, "-") { // an invalid config is unknown
				_ = s.mesh.Add(doc)
			}
		}
	}
}

// Stale returns why the snapshot may differ from the cluster, or nil.
func (s *Snapshot) Stale() error {
	for _, kind := range slices.Concat(reviewed.Kinds, reviewed.Context) {
		if state := s.kinds[kind]; state != nil && (state.unknown != nil || state.stale != nil) {
			return fmt.Errorf("it cannot watch %s", kind.Resource())
		}
	}
	return nil
}

// Namespace implements surroundings.Surroundings, as do the methods below.
func (s *Snapshot) Namespace(ctx context.Context, name string) (surroundings.Namespace, surroundings.Knowledge) {
	object, known := s.Object(ctx, surroundings.NamespaceKind, "", name)
	if known != surroundings.Found {
		return surroundings.Namespace{}, known
	}
	metadata := object.Root.Get("metadata")
	return surroundings.Namespace{Labels: surroundings.Labels(metadata.Get("labels")), Annotations: surroundings.Labels(metadata.Get("annotations"))}, known
}

// ConfigMap keeps no tree, because every workload's ConfigMaps are read once.
func (s *Snapshot) ConfigMap(ctx context.Context, namespace, name string) (surroundings.ConfigMap, surroundings.Knowledge) {
	object := s.kinds[surroundings.ConfigMapKind].get(namespace, name)
	if object == nil {
		return surroundings.ConfigMap{}, s.missing(surroundings.ConfigMapKind)
	}
	return surroundings.Substituting(surroundings.None{}, surroundings.Object{Root: object.Parse()}, namespace).ConfigMap(ctx, namespace, name)
}

func (s *Snapshot) missing(kind surroundings.Kind) surroundings.Knowledge {
	if state := s.kinds[kind]; state == nil || state.unknown != nil {
		return surroundings.Unknown
	}
	return surroundings.Absent
}

// Mesh returns the config of the default revision.
func (s *Snapshot) Mesh(ctx context.Context) surroundings.Mesh { return s.mesh.Mesh(ctx) }

// MeshOf returns that too if the revision has none, as a tag does not.
func (s *Snapshot) MeshOf(ctx context.Context, revision string) surroundings.Mesh {
	if s.kinds[surroundings.ConfigMapKind].get(s.istiod(), "istio-"+revision) == nil {
		return s.Mesh(ctx)
	}
	return s.meshes.MeshOf(ctx, revision)
}

// RewritesProbes returns Istio's default, as the pod webhook's state does.
func (*Snapshot) RewritesProbes() bool { return true }

// Patience is long, because no lookup waits, and one that is skipped would stay unknown.
func (*Snapshot) Patience() time.Duration { return time.Minute }

// Object also returns the workloads that Objects leaves out.
func (s *Snapshot) Object(_ context.Context, kind surroundings.Kind, namespace, name string) (surroundings.Object, surroundings.Knowledge) {
	if object := s.kinds[kind].get(namespace, name); object != nil {
		return surroundings.Object{Root: object.Tree()}, surroundings.Found
	}
	return surroundings.Object{}, s.missing(kind)
}

// Objects returns the objects of a kind in a namespace.
func (s *Snapshot) Objects(_ context.Context, kind surroundings.Kind, namespace string) (all []surroundings.Object, complete bool) {
	for _, object := range s.listed(kind, namespace) {
		all = append(all, surroundings.Object{Root: object.Tree()})
	}
	return all, s.missing(kind) == surroundings.Absent
}

func (s *Snapshot) listed(kind surroundings.Kind, namespace string) []*watch.Object {
	if !IsWorkload(kind) {
		return s.kinds[kind].in(namespace)
	}
	if state := s.namespaces[namespace]; state != nil {
		return state.listed[kind]
	}
	return nil
}

// NamespacesWith searches the whole cluster.
func (s *Snapshot) NamespacesWith(kind surroundings.Kind, name string) []string {
	if kind == surroundings.NamespaceKind {
		return strs.Of(s.kinds[kind].in(""), (*watch.Object).GetName)
	}
	return slices.DeleteFunc(s.kinds[kind].namespaces(), func(namespace string) bool {
		return name != "" && s.kinds[kind].get(namespace, name) == nil || len(s.listed(kind, namespace)) == 0
	})
}

// State returns the snapshot with a gap for each kind that could not be listed.
func (s *Snapshot) State() surroundings.Surroundings {
	gaps := map[surroundings.Kind]surroundings.Gap{}
	for kind, state := range s.kinds {
		if state.unknown != nil {
			gaps[kind] = surroundings.ListGap(kind, state.unknown)
		}
	}
	return surroundings.WithGaps(s, gaps)
}

// PodWebhookState returns the part of State that a surroundings.Cluster has.
func (s *Snapshot) PodWebhookState() surroundings.Surroundings { return podWebhookView{s.State()} }

type podWebhookView struct{ surroundings.Surroundings }

var podWebhookKinds = slices.DeleteFunc(slices.Concat(reviewed.Policies, reviewed.Context), func(kind surroundings.Kind) bool {
	return !slices.Contains(surroundings.Watched(), schema.ParseGroupResource(kind.Resource()))
})

func (v podWebhookView) Unwrap() surroundings.Surroundings { return v.Surroundings }

func (v podWebhookView) Object(ctx context.Context, kind surroundings.Kind, namespace, name string) (surroundings.Object, surroundings.Knowledge) {
	if !slices.Contains(podWebhookKinds, kind) {
		return surroundings.Object{}, surroundings.Unknown
	}
	return v.Surroundings.Object(ctx, kind, namespace, name)
}

func (v podWebhookView) Objects(ctx context.Context, kind surroundings.Kind, namespace string) ([]surroundings.Object, bool) {
	if !slices.Contains(podWebhookKinds, kind) {
		return nil, false
	}
	return v.Surroundings.Objects(ctx, kind, namespace)
}

func (podWebhookView) NamespacesWith(surroundings.Kind, string) []string { return nil }
