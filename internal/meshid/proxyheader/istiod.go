package proxyheader

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// This file finds out about the istiod that configures the pod's sidecar: its revision, its
// environment and its cluster.

// istiodNamespaces returns the namespaces in which the control plane may be.
func (r *Receiver) istiodNamespaces(ctx context.Context) []string {
	if r.Istiod != "" {
		return []string{r.Istiod}
	}
	const usual = "istio-system"
	return slices.Compact([]string{cmp.Or(r.State.Mesh(ctx).RootNamespace, usual), usual})
}

// revision is the Istio revision of a pod.
type revision struct {
	// name is empty if the pod's namespace is unknown. Unless exact is true, it may be a tag.
	name  string
	exact bool
}

func (r *revision) String() string {
	switch {
	case r.exact:
		return "the pod belongs to revision " + r.name
	case r.name == "":
		return "the pod's revision is unknown"
	default:
		return "the pod asks for " + r.name + ", which may be a revision or a tag"
	}
}

const revisionHint = "add the pod's Namespace and the Services of istiod's namespace with --context-file"

func revisionLabel(object surroundings.Object) *document.Node {
	return object.Root.At("metadata", "labels", mesh.RevisionLabel)
}

// istiodReads reports whether the pod's istiod reads an Istio object. It compares the object's label
// with its own revision only, so a label that names a tag matches none (LabelsInRevision in pkg/config).
func (r *Receiver) istiodReads(ctx context.Context, object surroundings.Object) mesh.Answer {
	label := revisionLabel(object)
	if label == nil {
		return mesh.Yes
	}
	if own := r.revisionOfPod(ctx); own.exact {
		return mesh.AnswerOf(own.name == label.Text())
	}
	return mesh.Unknown
}

func (r *Receiver) revisionOfPod(ctx context.Context) *revision {
	if r.revision == nil {
		r.revision = new(r.findRevision(ctx))
	}
	return r.revision
}

func (r *Receiver) findRevision(ctx context.Context) revision {
	// The injector records its own revision, even if it was called through a tag.
	if injected := r.Pod.At("metadata", "annotations", mesh.RevisionLabel).Text(); injected != "" {
		return revision{injected, true}
	}
	namespace, known := r.State.Namespace(ctx, r.Namespace)
	if known != surroundings.Found {
		return revision{} // its labels take precedence over the pod's
	}
	name := cmp.Or(mesh.RevisionOf(r.Pod, namespace.Labels), surroundings.DefaultRevision)
	own := "istiod-" + name
	if name == surroundings.DefaultRevision {
		own = "istiod"
	}
	// Each tag and each revision has a Service.
	for _, istiod := range r.istiodNamespaces(ctx) {
		services, _ := r.State.Objects(ctx, surroundings.Service, istiod)
		if tagged := revisionLabel(surroundings.Named(services, "istiod-revision-tag-"+name)).Text(); tagged != "" {
			return revision{tagged, true}
		}
		// Only "default" can be both, so for any other name its mesh config shows that it is no tag.
		if surroundings.Named(services, own).Root != nil || name != surroundings.DefaultRevision && slices.Contains(surroundings.Revisions(ctx, r.State, istiod), name) {
			return revision{name, true}
		}
	}
	return revision{name: name}
}

// mergeVariable makes istiod keep the listeners of Service ports alongside a Sidecar's ingress listeners.
const mergeVariable = "PILOT_ALLOW_SIDECAR_SERVICE_INBOUND_LISTENER_MERGE"

// merging is the value of mergeVariable. doubt explains an unknown one.
type merging struct {
	answer mesh.Answer
	doubt  string
}

func (r *Receiver) mergesListeners(ctx context.Context) *merging {
	if r.merging == nil {
		r.merging = new(r.findMerging(ctx))
	}
	return r.merging
}

// findMerging reads istiod's pods rather than its Helm values, which miss kubectl set env. Manifests
// that show no trace of istiod are taken to have Istio's default.
func (r *Receiver) findMerging(ctx context.Context) merging {
	var answers []mesh.Answer
	installed := ""
	for _, namespace := range r.istiodNamespaces(ctx) {
		pods, listed := r.istiodPods(ctx, namespace)
		if !listed {
			return merging{mesh.Unknown, "the pods of namespace " + namespace + " could not be listed"}
		}
		for _, pod := range pods {
			answers = append(answers, setsMerging(pod))
		}
		services, _ := r.State.Objects(ctx, surroundings.Service, namespace)
		if slices.ContainsFunc(services, func(service surroundings.Object) bool {
			return strings.HasPrefix(service.Root.At("metadata", "name").Text(), "istiod")
		}) {
			installed = namespace
		}
	}
	switch answers = slices.Compact(answers); {
	case len(answers) > 1:
		return merging{mesh.Unknown, "its pods differ in that"}
	case len(answers) == 1:
		return merging{answers[0], "it reads that variable from another object"}
	case installed != "":
		return merging{mesh.Unknown, "no pod or Deployment of istiod was found in namespace " + installed}
	default:
		return merging{answer: mesh.No}
	}
}

// istiodPods returns the pods and pod templates of the istiods in a namespace that may serve the pod.
func (r *Receiver) istiodPods(ctx context.Context, namespace string) (pods []*document.Node, listed bool) {
	// A Deployment is only visible in manifests, where it describes the pods to come.
	deployments, _ := r.State.Objects(ctx, surroundings.Deployment, namespace)
	own := r.revisionOfPod(ctx)
	add := func(pod *document.Node) {
		labels := pod.At("metadata", "labels")
		if labels.Get("app").Text() == "istiod" && (!own.exact || cmp.Or(labels.Get(mesh.RevisionLabel).Text(), surroundings.DefaultRevision) == own.name) {
			pods = append(pods, pod)
		}
	}
	for _, deployment := range deployments {
		add(deployment.Root.At("spec", "template"))
	}
	if pods != nil {
		return pods, true
	}
	running, listed := surroundings.PodsWith(ctx, r.State, namespace, []string{"app"})
	for _, pod := range running {
		add(pod.Root)
	}
	return pods, listed
}

func setsMerging(istiod *document.Node) mesh.Answer {
	for _, container := range istiod.At("spec", "containers").Items() {
		if container.Get("name").Text() != "discovery" {
			continue
		}
		entry := document.EnvEntry(container, mergeVariable)
		if entry.Get("valueFrom") != nil || entry == nil && len(container.Get("envFrom").Items()) > 0 {
			return mesh.Unknown
		}
		on, _ := strconv.ParseBool(entry.Get("value").Text()) // istiod falls back to false too
		return mesh.AnswerOf(on)
	}
	return mesh.No
}

const (
	// controlPlaneAnnotation, on Istio's namespace, names the clusters whose istiod manages this one.
	controlPlaneAnnotation = "topology.istio.io/controlPlaneClusters"
	// primaryPortsAnnotation, on the same namespace, lists the ports whose EnvoyFilters the user has
	// applied to those clusters.
	primaryPortsAnnotation = "sluice.dev/primary-identity-ports"
)

// remoteControlPlane returns Istio's namespace and its annotations if the pod is in a remote cluster.
func (r *Receiver) remoteControlPlane(ctx context.Context) (istiod string, annotations map[string]string) {
	for _, name := range r.istiodNamespaces(ctx) {
		if namespace, _ := r.State.Namespace(ctx, name); namespace.Annotations[controlPlaneAnnotation] != "" {
			return name, namespace.Annotations
		}
	}
	return "", nil
}

// remote depends on the user's word, because the primary cluster is not visible.
func (r *Receiver) remote(ctx context.Context, istiod string, annotations map[string]string, port int) *Obstacle {
	for listed := range strings.SplitSeq(annotations[primaryPortsAnnotation], ",") {
		if strings.TrimSpace(listed) == strconv.Itoa(port) {
			return nil
		}
	}
	// Brokers that got identity before the annotation existed needed a filter in this cluster as well.
	local, complete := r.copiesOf(ctx, identity.FilterName(port), port)
	return &Obstacle{
		Certainty: Suspected, Code: FilterIgnored, Untried: local == nil && complete,
		Because: fmt.Sprintf("this is a remote cluster, and its istiod reads EnvoyFilters only from the primary (%s: %s)", controlPlaneAnnotation, annotations[controlPlaneAnnotation]),
		Fix:     fmt.Sprintf("apply the output of sluice identity filter --port %d there, and then list the port in the annotation %s of namespace %s here", port, primaryPortsAnnotation, istiod),
	}
}
