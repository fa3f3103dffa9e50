package workload

import (
	"iter"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/verdict"
)

// Objects yields the Kubernetes objects in a document, in order: the document itself, or the items
// of a List or a typed list such as StatefulSetList. It yields nothing if the document is not a
// mapping.
func Objects(root *document.Node) iter.Seq[*document.Node] { return document.Objects(root) }

// Identify returns an object's API version, kind, namespace and name. It falls back to generateName
// if there is no name.
func Identify(root *document.Node) verdict.Object {
	metadata := root.Get("metadata")
	name := metadata.Get("name").Text()
	if name == "" {
		name = metadata.Get("generateName").Text()
	}
	return verdict.Object{
		APIVersion: root.Get("apiVersion").Text(),
		Kind:       root.Get("kind").Text(),
		Namespace:  metadata.Get("namespace").Text(),
		Name:       name,
	}
}

// podTemplates maps kinds to their API groups and the path of their pod template. The extensions
// and apps/v1beta1 APIs are no longer served but still appear in manifests.
var podTemplates = map[string]struct {
	groups []string
	path   []string
}{
	"Pod":                   {[]string{""}, nil},
	"PodTemplate":           {[]string{""}, []string{"template"}},
	"ReplicationController": {[]string{""}, []string{"spec", "template"}},
	"Deployment":            {[]string{"apps", "extensions"}, []string{"spec", "template"}},
	"StatefulSet":           {[]string{"apps"}, []string{"spec", "template"}},
	"ReplicaSet":            {[]string{"apps", "extensions"}, []string{"spec", "template"}},
	"DaemonSet":             {[]string{"apps", "extensions"}, []string{"spec", "template"}},
	"Job":                   {[]string{"batch"}, []string{"spec", "template"}},
	"CronJob":               {[]string{"batch"}, []string{"spec", "jobTemplate", "spec", "template"}},
	// It contains complete, similar pods, so the first one represents them all.
	"StrimziPodSet": {[]string{"core.strimzi.io", "core.eventstreams.ibm.com"}, []string{"spec", "pods"}},
}

// podOf returns the node with the pod's metadata and spec, or nil if the object has none.
func podOf(root *document.Node) *document.Node {
	holder, ok := podTemplates[root.Get("kind").Text()]
	if !ok {
		return nil
	}
	group, _, versioned := strings.Cut(root.Get("apiVersion").Text(), "/")
	if !versioned {
		group = ""
	}
	if !slices.Contains(holder.groups, group) {
		return nil
	}
	pod := root.At(holder.path...)
	if pods := pod.Items(); len(pods) > 0 {
		return pods[0]
	}
	return pod
}

// maxEmbeddedPods limits the pod templates that are read from one object.
const maxEmbeddedPods = 32

// EmbeddedPods returns the pod templates in the spec of an object of any kind. A pod spec without a
// template around it gets one. Sluice reads these, but never patches them: their controllers are unknown.
func EmbeddedPods(root *document.Node) (pods []*document.Node) {
	var visit func(node *document.Node)
	visit = func(node *document.Node) {
		switch {
		case node == nil || len(node.Children) == 0 || len(pods) == maxEmbeddedPods:
		case len(node.At("spec", "containers").Items()) > 0:
			pods = append(pods, node)
		case len(node.Get("containers").Items()) > 0:
			pods = append(pods, document.View(node.As("spec")))
		default:
			for _, child := range node.Children {
				visit(child)
			}
		}
	}
	visit(root.Get("spec"))
	return pods
}

// ControllerOf returns an object's controller owner reference, or nil.
func ControllerOf(root *document.Node) *document.Node {
	for _, reference := range root.At("metadata", "ownerReferences").Items() {
		if reference.Get("controller").IsTrue() {
			return reference
		}
	}
	return nil
}

// OwnerOf returns the workload that an object belongs to: its controller, the Deployment or Argo
// Rollout if that is a ReplicaSet, or the object itself if it has no controller.
func OwnerOf(root *document.Node) verdict.Object {
	object, controller := Identify(root), ControllerOf(root)
	if controller == nil {
		return object
	}
	object.APIVersion, object.Kind, object.Name = controller.Get("apiVersion").Text(), controller.Get("kind").Text(), controller.Get("name").Text()
	if hash := root.At("metadata", "labels", "pod-template-hash").Text(); object.Kind == "ReplicaSet" && hash != "" {
		if name, ok := strings.CutSuffix(object.Name, "-"+hash); ok {
			object.Kind, object.Name = "Deployment", name
		}
	}
	if hash := root.At("metadata", "labels", "rollouts-pod-template-hash").Text(); object.Kind == "ReplicaSet" && hash != "" {
		if name, ok := strings.CutSuffix(object.Name, "-"+hash); ok {
			object.APIVersion, object.Kind, object.Name = "argoproj.io/v1alpha1", "Rollout", name
		}
	}
	return object
}

// VolumeAt returns the pod volume that contains a path in a container. It returns nil if the path
// is in the image, or on a StatefulSet's volume claim template, which overrides a volume of the
// same name.
func (w *Workload) VolumeAt(container *document.Node, path string) *document.Node {
	found, _ := (&script.Disk{Pod: w.Pod}).Locate(container, path)
	if name := found.Volume.Get("name").Text(); slices.ContainsFunc(w.Root.At("spec", "volumeClaimTemplates").Items(), func(claim *document.Node) bool {
		return claim.At("metadata", "name").Text() == name
	}) {
		return nil
	}
	return found.Volume
}
