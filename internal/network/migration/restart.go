package migration

import (
	"cmp"
	"context"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

var podKind = surroundings.Kind{Name: "Pod"}

// What Istio's injector adds to a pod, and Sluice's gate, which waits for the sidecar.
var (
	injectedContainers  = []string{mesh.SidecarName, "istio-init", "istio-validation", mesh.GateContainer}
	injectedLabels      = []string{"security.istio.io/tlsMode", mesh.TunnelLabel}
	injectedAnnotations = []string{injectedAnnotation, mesh.RevisionLabel}
)

// injectedAnnotation marks a pod whose sidecar comes from the injector.
const injectedAnnotation = "sidecar.istio.io/status"

// Restart returns a copy of a running pod as it will be after the move: without an injected sidecar,
// unless its own labels ask for one, and enrolled in ambient mode, unless it opts out. Other objects,
// whose pods follow the namespace's labels anyway, are returned as they are. namespace applies if the
// object names none.
func (a Ambient) Restart(ctx context.Context, root *document.Node, namespace string) *document.Node {
	namespace = cmp.Or(root.At("metadata", "namespace").Text(), namespace)
	if !slices.Contains(a, namespace) || surroundings.KindOf(root) != podKind {
		return root
	}
	if root.At("metadata", "annotations", injectedAnnotation) == nil && mesh.FindSidecar(root).Container != nil {
		return root // the template has its own proxy, as some gateways do
	}
	// Without containers and status, the pod's labels decide as they do for a new pod.
	next := document.View(root.Get("metadata"))
	if hostNetwork := root.At("spec", "hostNetwork"); hostNetwork != nil {
		next = document.View(root.Get("metadata"), document.View(hostNetwork).WithKey("spec"))
	}
	mode := Relabeled(ctx, next, namespace, a.Labels(namespace, nil))
	if mode == mesh.SidecarMode {
		return root
	}
	pod := root.Copy()
	editor := document.NewEditor(pod)
	removeSidecar(editor, pod)
	if mode == mesh.AmbientMode {
		editor.Set(ensure(editor, pod.Get("metadata"), "annotations"), mesh.RedirectionAnnotation, document.NewString("enabled"))
	}
	return pod
}

func removeSidecar(editor *document.Editor, pod *document.Node) {
	var injected []*document.Node
	for _, container := range slices.Concat(pod.At("spec", "initContainers").Items(), pod.At("spec", "containers").Items()) {
		if slices.Contains(injectedContainers, container.Get("name").Text()) {
			injected = append(injected, container)
		}
	}
	for _, label := range injectedLabels {
		injected = append(injected, pod.At("metadata", "labels", label))
	}
	for _, annotation := range injectedAnnotations {
		injected = append(injected, pod.At("metadata", "annotations", annotation))
	}
	for _, node := range injected {
		if node != nil {
			editor.Remove(node)
		}
	}
}

// ensure returns a mapping's field that is itself a mapping, and adds it if it is missing.
func ensure(editor *document.Editor, mapping *document.Node, key string) *document.Node {
	if len(mapping.Get(key).Entries()) == 0 {
		editor.Set(mapping, key, document.NewMapping())
	}
	return mapping.Get(key)
}
