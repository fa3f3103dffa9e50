package links

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/network/fields"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// This file finds the reasons why a step's result cannot be trusted: objects that were not read,
// and fields that are not modeled. Its functions return the zero outcome if there is none.

// gap returns unknown if objects of a kind are missing in any of the namespaces, or if one for which
// applies is true has conflicting definitions. applies may be nil.
func (c *Connection) gap(ctx context.Context, kind surroundings.Kind, applies func(version surroundings.Object) bool, namespaces ...string) outcome {
	for _, namespace := range namespaces {
		for _, gap := range c.world.state.gapsIn(ctx, kind, namespace) {
			switch {
			case gap.Partial:
				continue
			case len(gap.Versions) == 0:
			case applies != nil && !slices.ContainsFunc(gap.Versions, applies):
				continue
			default:
				whether := fmt.Sprintf("for each definition of %s %s", kind.Name, qualified(namespace, gap.Name))
				if _, decided := c.world.choose(question{whether, len(gap.Versions), gap.Versions, namespace}); decided {
					continue
				}
			}
			return unknown(gap.Message, surroundings.Object{}, nil)
		}
		if found := c.unplaced(ctx, kind, applies, namespace); found.Answer != "" {
			return found
		}
	}
	return outcome{}
}

// unplaced returns unknown if an object would apply once the manifests without a namespace have
// been applied to one that other manifests name.
func (c *Connection) unplaced(ctx context.Context, kind surroundings.Kind, applies func(surroundings.Object) bool, namespace string) outcome {
	if applies == nil || kind.ClusterScoped() || c.world.Live || namespace == c.world.state.Mesh(ctx).RootNamespace {
		return outcome{}
	}
	candidates, _ := c.world.state.Objects(ctx, kind, "")
	if namespace == "" {
		candidates = c.world.state.namespacedObjects(ctx, kind)
	}
	at := slices.IndexFunc(candidates, applies)
	if at < 0 {
		return outcome{}
	}
	object := candidates[at]
	return unknown(fmt.Sprintf("%s %s applies if the manifests without a namespace go into %s; set --namespace, or the namespace in their kustomization",
		kind.Name, nameOf(object), cmp.Or(namespace, object.Root.At("metadata", "namespace").Text())), object, object.Root)
}

// partial returns unknown if an object may have lost its annotations in an export.
func (c *Connection) partial(ctx context.Context, object surroundings.Object, namespace string) outcome {
	if object.Root == nil || c.world.OnlyFailures || c.world.Reviewed != nil && c.world.Reviewed(object) {
		return outcome{}
	}
	for _, gap := range c.world.state.gapsIn(ctx, surroundings.KindOf(object.Root), namespace) {
		if gap.Partial {
			return unknown(gap.Message, object, object.Root)
		}
	}
	return outcome{}
}

type unmodeledField struct {
	node *document.Node
	path string
}

// unmodeledIn returns the first field or Istio annotation of an object, or of a pod, that the model
// does not evaluate.
func (t *Tracer) unmodeledIn(kind surroundings.Kind, root *document.Node) unmodeledField {
	return cached(t.unmodeled, root, func() unmodeledField {
		if node, path := fields.FirstUnmodeled(kind, root.Get("spec")); node != nil {
			return unmodeledField{node, "spec." + path}
		}
		if kind != fields.Pod && kind != surroundings.Service {
			return unmodeledField{}
		}
		if node := fields.FirstUnmodeledAnnotation(root.At("metadata", "annotations")); node != nil {
			return unmodeledField{node, "the annotation " + node.Key}
		}
		return unmodeledField{}
	})
}

// checkFields returns unknown for the first of the objects that has a field which is not modeled.
func (t *Tracer) checkFields(objects ...surroundings.Object) outcome {
	for _, object := range objects {
		if object.Root == nil {
			continue
		}
		kind := surroundings.KindOf(object.Root)
		if field := t.unmodeledIn(kind, object.Root); field.node != nil {
			return notModeled(kind.Name+" "+nameOf(object)+" sets "+field.path, object, field.node)
		}
	}
	return outcome{}
}

// checkPod is like checkFields for an end's pod, and also covers its conflicting definitions.
func (t *Tracer) checkPod(e *End) outcome {
	if e.Doubt != "" {
		return unknown(e.Doubt, e.In, e.In.Root)
	}
	if field := t.unmodeledIn(fields.Pod, e.Pod); field.node != nil {
		return notModeled("the pods of "+e.displayName()+" set "+field.path, e.In, field.node)
	}
	return outcome{}
}

// checkMeshConfig returns unknown if the mesh config was not read, or has a field that is not modeled.
func (c *Connection) checkMeshConfig(ctx context.Context) outcome {
	config := c.world.state.Mesh(ctx)
	if gap := c.gap(ctx, surroundings.MeshConfig, nil, config.RootNamespace); gap.Answer != "" {
		return gap
	}
	if config.TrustDomain == "" && config.Config == nil {
		c.assume("the mesh config has Istio's defaults")
	}
	field := cached(c.world.unmodeled, config.Config, func() (f unmodeledField) {
		f.node, f.path = fields.FirstUnmodeled(surroundings.MeshConfig, config.Config)
		return f
	})
	if field.node != nil {
		return notModeled("the mesh config sets "+field.path, surroundings.Object{}, nil)
	}
	return outcome{}
}

func notModeled(what string, in surroundings.Object, node *document.Node) outcome {
	return unknown(what+", which is not evaluated; use --probe", in, node)
}

// hasProxy reports whether an end may have a sidecar, so that Istio's objects matter to it.
func (e *End) hasProxy() bool { return e.Proxy.Answer != mesh.No }

// intercepts reports whether a sidecar or ztunnel may handle a connection to a port of the pod. HBONE
// reaches the sidecar even if the port is excluded from it.
func (e *End) intercepts(port int, wire Wire) bool {
	return e.Proxy.In(mesh.AmbientMode) != mesh.No || e.hasProxy() && (wire == HBONE || mesh.InboundBypass(e.Pod, port) == nil)
}

func qualified(namespace, name string) string {
	if namespace == "" {
		return name
	}
	return namespace + "/" + name
}
