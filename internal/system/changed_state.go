package system

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/system/memo"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// changedState is cluster state with some objects replaced or removed.
type changedState struct {
	surroundings.Surroundings
	base surroundings.Surroundings
	// objects has nil for a deleted one, which a lookup then reports as missing.
	objects map[objectKey]*pipeline.Request
	missing surroundings.Knowledge
	// meshes has the mesh configs if one has changed.
	meshes *surroundings.Files
}

func newChangedState(ctx context.Context, p *pipeline.Pipeline, objects map[objectKey]*pipeline.Request, live bool) *changedState {
	v := &changedState{Surroundings: p.State(), base: p.State(), objects: objects}
	if live {
		v.missing = surroundings.Absent
	}
	var replacing []surroundings.Object
	istiod, changesMesh := p.Settings().Mesh.RootNamespace, false
	for key, next := range objects {
		changesMesh = changesMesh || key.kind == surroundings.ConfigMapKind && key.namespace == istiod && surroundings.MeshConfigMap(key.name)
		switch {
		case next == nil: // a placeholder settles conflicting definitions, and the lookups hide it
			replacing = append(replacing, surroundings.Object{Root: key.placeholder()})
		case key.kind == surroundings.ConfigMapKind, key.kind == surroundings.NamespaceKind, workload.Identify(next.Root).Namespace != key.namespace:
			v.Surroundings = surroundings.Substituting(v.Surroundings, surroundings.Object{Root: next.Root, Document: next.Document}, key.namespace)
		default:
			replacing = append(replacing, surroundings.Object{Root: next.Root, Document: next.Document})
		}
	}
	if v.Surroundings = surroundings.Replacing(v.Surroundings, replacing...); changesMesh {
		// A cluster does not list its ConfigMaps, so there the changed one stands for all revisions.
		meshes := surroundings.NewFiles(istiod, istiod)
		all, _ := v.Objects(ctx, surroundings.ConfigMapKind, istiod)
		for _, object := range all {
			for doc, err := range document.Read(document.NewFile("", object.Root.AppendJSON(nil))) {
				if err == nil {
					_ = meshes.Add(doc) // an invalid config is unknown
				}
			}
		}
		v.meshes = meshes
	}
	return v
}

func (k objectKey) placeholder() *document.Node {
	text := func(key, value string) *document.Node { return document.NewString(value).WithKey(key) }
	return document.View(text("apiVersion", k.kind.Group+"/v1"), text("kind", k.kind.Name), document.View(text("namespace", k.namespace), text("name", k.name)).WithKey("metadata"))
}

// scopes returns where the state differs.
func (v *changedState) scopes() (all []memo.Scope) {
	for key := range v.objects {
		switch all = append(all, memo.Scope{Kind: key.kind, Namespace: key.namespace, Name: key.name}); {
		case v.meshes != nil, key.kind.Group == surroundings.ContextExport.Group:
			return []memo.Scope{memo.Everything}
		case key.kind == surroundings.NamespaceKind:
			all = append(all, memo.Scope{Kind: key.kind, Namespace: key.name})
		}
	}
	return all
}

func (v *changedState) isDeleted(kind surroundings.Kind, namespace, name string) bool {
	next, changed := v.objects[objectKey{kind, namespace, name}]
	return changed && next == nil
}

func (v *changedState) Unwrap() surroundings.Surroundings { return v.Surroundings }

func (v *changedState) Namespace(ctx context.Context, name string) (surroundings.Namespace, surroundings.Knowledge) {
	switch next, changed := v.objects[objectKey{kind: surroundings.NamespaceKind, name: name}]; {
	case !changed:
		return v.base.Namespace(ctx, name)
	case next == nil:
		return surroundings.Namespace{}, v.missing
	default: // unlike a second definition, it keeps no label of the first
		return surroundings.Substituting(surroundings.None{}, surroundings.Object{Root: next.Root}, "").Namespace(ctx, name)
	}
}

func (v *changedState) ConfigMap(ctx context.Context, namespace, name string) (surroundings.ConfigMap, surroundings.Knowledge) {
	if v.isDeleted(surroundings.ConfigMapKind, namespace, name) {
		return surroundings.ConfigMap{}, v.missing
	}
	return v.Surroundings.ConfigMap(ctx, namespace, name)
}

func (v *changedState) Mesh(ctx context.Context) surroundings.Mesh {
	if v.meshes != nil {
		return v.meshes.Mesh(ctx)
	}
	return v.base.Mesh(ctx)
}

func (v *changedState) MeshOf(ctx context.Context, revision string) surroundings.Mesh {
	if v.meshes != nil {
		return v.meshes.MeshOf(ctx, revision)
	}
	return v.base.MeshOf(ctx, revision)
}

func (v *changedState) Object(ctx context.Context, kind surroundings.Kind, namespace, name string) (surroundings.Object, surroundings.Knowledge) {
	switch next, changed := v.objects[objectKey{kind, namespace, name}]; {
	case !changed:
		return v.base.Object(ctx, kind, namespace, name)
	case next == nil:
		return surroundings.Object{}, v.missing
	default:
		return surroundings.Object{Root: next.Root, Document: next.Document}, surroundings.Found
	}
}

func (v *changedState) Objects(ctx context.Context, kind surroundings.Kind, namespace string) ([]surroundings.Object, bool) {
	all, complete := v.Surroundings.Objects(ctx, kind, namespace)
	isDeleted := func(object surroundings.Object) bool {
		return v.isDeleted(kind, namespace, object.Root.At("metadata", "name").Text())
	}
	if slices.ContainsFunc(all, isDeleted) {
		all = slices.DeleteFunc(slices.Clone(all), isDeleted)
	}
	return all, complete
}

func (v *changedState) NamespacesWith(kind surroundings.Kind, name string) []string {
	all := slices.Clone(v.base.NamespacesWith(kind, name))
	for key, next := range v.objects {
		namespace := key.namespace
		if kind == surroundings.NamespaceKind {
			namespace = key.name
		}
		switch {
		case key.kind != kind || name != "" && name != key.name && kind != surroundings.NamespaceKind:
		case next != nil:
			all = append(all, namespace)
		default:
			if left, _ := v.Objects(context.Background(), kind, namespace); name != "" || len(left) == 0 { // the lists are in memory
				all = slices.DeleteFunc(all, func(other string) bool { return other == namespace })
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}
