// Package mesh models Istio's behavior: whether a pod has a sidecar or is in ambient mode, which
// traffic its proxy intercepts, and which TLS settings apply to a port or Service.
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
)

// IgnoredNamespaces is Istio's list of namespaces that never get sidecars.
var IgnoredNamespaces = []string{"kube-system", "kube-public", "kube-node-lease", "local-path-storage"}

// Membership describes how a pod takes part in the mesh, and why. Mode, In and Meshed interpret it.
type Membership struct {
	// Answer is whether the pod has a sidecar.
	Answer Answer
	// Reason is a lowercase clause, such as "the pod uses hostNetwork".
	Reason string
	// Node is the deciding field, or the pod if the cause is outside it.
	Node *document.Node
	// OptedOut is true if the pod explicitly disables injection.
	OptedOut bool
	// Ambient is whether ztunnel handles the pod if it has no sidecar. Empty means no.
	Ambient Answer
}

// Of determines whether a pod will have a sidecar or be in ambient mode, using the same checks as
// Istio's injector and istio-cni. Installation options that are not visible, such as injection in all
// namespaces, are assumed to be off.
func Of(ctx context.Context, proxy Sidecar, namespace string, state surroundings.Surroundings) Membership {
	m := injection(ctx, proxy, namespace, state)
	if m.Ambient = No; proxy.Container != nil || namespace == "kube-system" {
		return m
	}
	enrolled := Unknown
	if found, known := state.Namespace(ctx, namespace); namespace != "" && known == surroundings.Found {
		enrolled = AnswerOf(IsAmbientNamespace(found.Labels))
	}
	m.Ambient = ambient(proxy.Pod, enrolled)
	if label := proxy.Pod.At("metadata", "labels", DataplaneModeLabel); m.Answer == No && m.Node == proxy.Pod {
		switch {
		case m.Ambient == Yes && enrolled == Yes:
			m.Reason = fmt.Sprintf("namespace %s is in ambient mode, which has no sidecars", namespace)
		case m.Ambient == Yes:
			m.Reason, m.Node = "the pod is in ambient mode, which has no sidecars", cmp.Or(label, m.Node)
		case enrolled == Yes && label.Text() == "none":
			m.Reason, m.Node = fmt.Sprintf(`the pod's label %s is "none"`, DataplaneModeLabel), label
		case enrolled == Yes:
			m.Reason = "istio-cni has not enrolled the running pod in ambient mode"
		}
	}
	return m
}

func injection(ctx context.Context, proxy Sidecar, namespace string, state surroundings.Surroundings) Membership {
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
	return Membership{Answer: No, Reason: fmt.Sprintf("neither namespace %s nor the pod enables sidecar injection", namespace), Node: pod}
}
