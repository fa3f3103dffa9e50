package surroundings

import (
	"cmp"
	"context"
	"maps"
)

// Substituting returns a view of state in which version is the only definition of an object that has
// conflicting ones. namespace applies if version names none.
func Substituting(state Surroundings, version Object, namespace string) Surroundings {
	kind, metadata := KindOf(version.Root), version.Root.Get("metadata")
	name := metadata.Get("name").Text()
	if kind == NamespaceKind {
		return namespaceVersion{state, name, readNamespace(metadata)}
	}
	namespace = cmp.Or(metadata.Get("namespace").Text(), namespace)
	replaced := newOverlay(state, []Object{version}, namespace, true)
	if kind != ConfigMapKind {
		return replaced
	}
	view := &configMapVersion{Surroundings: replaced, key: objectKey{namespace, name}, content: readConfigMap(version)}
	for _, gap := range Gaps(context.Background(), state, MeshConfig, "") {
		if text, ok := view.content.Data[MeshConfigKey]; ok && gap.Name == name {
			mesh, _ := parseMesh(text.Value, namespace) // Files.Add has reported the error
			view.mesh = &mesh
		}
	}
	return view
}

// namespaceVersion applies one definition of a namespace on top of the merged ones.
type namespaceVersion struct {
	Surroundings
	name    string
	version Namespace
}

func (v namespaceVersion) Unwrap() Surroundings { return v.Surroundings }

func (v namespaceVersion) Namespace(ctx context.Context, name string) (Namespace, Knowledge) {
	merged, known := v.Surroundings.Namespace(ctx, name)
	if name != v.name {
		return merged, known
	}
	result := Namespace{Labels: map[string]string{}, Annotations: map[string]string{}}
	result.apply(merged)
	result.yieldInjection(v.version)
	result.apply(v.version)
	return result, Found
}

func (v namespaceVersion) gaps(ctx context.Context, kind Kind, namespace string) []Gap {
	return without(Gaps(ctx, v.Surroundings, kind, namespace), func(gap Gap) bool { return kind == NamespaceKind && gap.Name == v.name })
}

// yieldInjection removes the labels that decide on mesh membership, if another definition has any of them.
func (n Namespace) yieldInjection(other Namespace) {
	if other.injection() != (injection{}) {
		for _, label := range injectionLabels {
			delete(n.Labels, label)
		}
	}
}

// apply sets the labels and annotations of another definition.
func (n Namespace) apply(other Namespace) {
	maps.Copy(n.Labels, other.Labels)
	maps.Copy(n.Annotations, other.Annotations)
}

// configMapVersion selects one definition of a ConfigMap. mesh is set if that holds a mesh config.
type configMapVersion struct {
	Surroundings
	key     objectKey
	content ConfigMap
	mesh    *Mesh
}

func (v *configMapVersion) Unwrap() Surroundings { return v.Surroundings }

func (v *configMapVersion) ConfigMap(ctx context.Context, namespace, name string) (ConfigMap, Knowledge) {
	if v.key == (objectKey{namespace, name}) {
		return v.content, Found
	}
	return v.Surroundings.ConfigMap(ctx, namespace, name)
}

func (v *configMapVersion) Mesh(ctx context.Context) Mesh {
	if v.mesh == nil {
		return v.Surroundings.Mesh(ctx)
	}
	return *v.mesh
}

func (v *configMapVersion) MeshOf(ctx context.Context, revision string) Mesh {
	name := meshConfigMapOf(revision)
	if v.mesh == nil || name != v.key.name && len(v.NamespacesWith(ConfigMapKind, name)) > 0 {
		return v.Surroundings.MeshOf(ctx, revision)
	}
	return *v.mesh
}

func (v *configMapVersion) gaps(ctx context.Context, kind Kind, namespace string) []Gap {
	return without(Gaps(ctx, v.Surroundings, kind, namespace), func(gap Gap) bool { return kind == MeshConfig && v.mesh != nil && gap.Name == v.key.name })
}
