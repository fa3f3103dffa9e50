// Package mesh models Istio's behavior: whether a pod gets a sidecar and of which kind, which
// traffic the sidecar intercepts, and which TLS settings apply to a port or Service.
package mesh

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// The labels that control sidecar injection.
const (
	InjectLabel    = "sidecar.istio.io/inject"
	RevisionLabel  = "istio.io/rev"
	InjectionLabel = "istio-injection"
	ambientName    = "istio.io/dataplane-mode"
)

// IgnoredNamespaces is Istio's list of namespaces that never get sidecars.
var IgnoredNamespaces = []string{"kube-system", "kube-public", "kube-node-lease", "local-path-storage"}

// Membership describes whether a pod runs with an Istio sidecar, and why.
type Membership struct {
	Answer Answer
	// Reason is a lowercase clause, such as "the pod uses hostNetwork".
	Reason string
	// Node is the deciding field, or the pod if the cause is outside it.
	Node *document.Node
	// OptedOut is true if the pod explicitly disables injection.
	OptedOut bool
}

// Of determines whether a pod will have a sidecar, using the same checks as Istio's injector.
// Installation options that are not visible, such as injection in all namespaces, are assumed to be
// off.
func Of(ctx context.Context, proxy Sidecar, namespace string, state surroundings.Surroundings) Membership {
	pod := proxy.Pod
	if proxy.Container != nil {
		return Membership{Answer: Yes, Reason: "the pod has an istio-proxy container", Node: proxy.Container}
	}
	if hostNetwork := pod.At("spec", "hostNetwork"); hostNetwork.IsTrue() {
		return Membership{Answer: No, Reason: "the pod uses hostNetwork", Node: hostNetwork}
	}
	if slices.Contains(IgnoredNamespaces, namespace) {
		return Membership{Answer: No, Reason: "Istio never injects sidecars in namespace " + namespace, Node: pod}
	}
	// The label takes precedence over the older annotation.
	inject, kind := pod.At("metadata", "labels", InjectLabel), "label"
	if inject == nil {
		inject, kind = pod.At("metadata", "annotations", InjectLabel), "annotation"
	}
	if inject.Text() == "false" {
		return Membership{Answer: No, Reason: fmt.Sprintf(`the pod's %s %s is "false"`, kind, InjectLabel), Node: inject, OptedOut: true}
	}
	if namespace == "" {
		return Membership{Answer: Unknown, Reason: "the pod's namespace is unknown", Node: pod}
	}
	found, known := state.Namespace(ctx, namespace)
	if known != surroundings.Found {
		return Membership{Answer: Unknown, Reason: fmt.Sprintf("the labels of namespace %s are unknown", namespace), Node: pod}
	}
	return byLabels(pod, namespace, found.Labels)
}

// RevisionOf returns the Istio revision that injected, or will inject, a pod's sidecar. It returns
// "" if no revision is specified.
func RevisionOf(pod *document.Node, namespace map[string]string) string {
	if injected := pod.At("metadata", "annotations", RevisionLabel).Text(); injected != "" {
		return injected
	}
	if namespace[InjectionLabel] != "" {
		return ""
	}
	return cmp.Or(namespace[RevisionLabel], pod.At("metadata", "labels", RevisionLabel).Text())
}

// OfNamespace reports whether pods in a namespace get a sidecar by default.
func OfNamespace(ctx context.Context, namespace string, state surroundings.Surroundings) Answer {
	found, known := state.Namespace(ctx, namespace)
	switch {
	case namespace == "" || known != surroundings.Found:
		return Unknown
	case found.Labels[InjectionLabel] == "enabled" || found.Labels[InjectionLabel] == "" && found.Labels[RevisionLabel] != "":
		return Yes
	default:
		return No
	}
}

// InAmbient reports whether a pod uses ztunnel instead of a sidecar, according to its own label or
// else its namespace's.
func InAmbient(pod *document.Node, namespace map[string]string) bool {
	mode := pod.At("metadata", "labels", ambientName).Text()
	if mode == "" {
		mode = namespace[ambientName]
	}
	return mode == "ambient" && !pod.At("spec", "hostNetwork").IsTrue()
}

func byLabels(pod *document.Node, namespace string, labels map[string]string) Membership {
	if injection, ok := labels[InjectionLabel]; ok {
		answer := No
		if injection == "enabled" {
			answer = Yes
		}
		return Membership{Answer: answer, Reason: fmt.Sprintf("namespace %s has the label %s=%s", namespace, InjectionLabel, injection), Node: pod}
	}
	if revision, ok := labels[RevisionLabel]; ok {
		return Membership{Answer: Yes, Reason: fmt.Sprintf("namespace %s has the label %s=%s", namespace, RevisionLabel, revision), Node: pod}
	}
	if inject := pod.At("metadata", "labels", InjectLabel); inject.Text() == "true" {
		return Membership{Answer: Yes, Reason: fmt.Sprintf(`the pod's label %s is "true"`, InjectLabel), Node: inject}
	}
	if revision := pod.At("metadata", "labels", RevisionLabel); revision != nil {
		return Membership{Answer: Yes, Reason: fmt.Sprintf("the pod's label %s is %q", RevisionLabel, revision.Text()), Node: revision}
	}
	if labels[ambientName] == "ambient" {
		return Membership{Answer: No, Reason: fmt.Sprintf("namespace %s is in ambient mode, which has no sidecars", namespace), Node: pod}
	}
	return Membership{Answer: No, Reason: fmt.Sprintf("neither namespace %s nor the pod enables sidecar injection", namespace), Node: pod}
}
