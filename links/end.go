// Package links models connections in an Istio mesh hop by hop: which TLS the client's proxy sends,
// which TLS the server's proxy requires, and which clients the AuthorizationPolicies allow.
package links

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// End is a pod or pod template at one end of a connection.
type End struct {
	// Object identifies the workload, and In is the object that defines it.
	Object verdict.Object
	In     surroundings.Object
	// Pod holds the pod's metadata and spec.
	Pod *document.Node
	// Proxy is whether the pod has an Istio sidecar or is in ambient mode, and why.
	Proxy mesh.Membership
	// Called replaces the name of Object in messages: the node pool of a Kafka resource, for example.
	Called string
	// IP is the address of a running pod.
	IP netip.Addr
	// Doubt explains why the pod may differ from its manifest, and what would settle it; empty if it does not.
	Doubt string
	// hbone is set if a world has decided whether the pod's sidecar accepts HBONE.
	hbone *mesh.HBONE
	// conflicting is true if only some definitions of its namespace put the pod in ambient mode.
	conflicting bool
	// gateway is true for a gateway pod. It sees all Services regardless of Sidecar resources, and
	// reaches a headless Service through its endpoints.
	gateway bool
}

// NewEnd returns the End for an object's pod or pod template, or nil if it has none.
func NewEnd(ctx context.Context, in surroundings.Object, namespace string, state surroundings.Surroundings) *End {
	w := workload.Outline(in.Root, namespace)
	if w == nil {
		return nil
	}
	end := &End{Object: w.Object, In: in, Pod: w.Pod, Proxy: w.InMesh(ctx, state)}
	if w.Sidecar.Container != nil || w.Pod.At("spec", "hostNetwork").IsTrue() {
		return end
	}
	for _, gap := range surroundings.Gaps(ctx, state, surroundings.NamespaceKind, w.Object.Namespace) {
		for _, version := range gap.Versions {
			if mesh.AnswerOf(mesh.InAmbient(w.Pod, surroundings.Labels(version.Root.At("metadata", "labels")))) != end.Proxy.Ambient {
				end.Proxy.Ambient, end.Proxy.Reason, end.conflicting = mesh.Unknown, gap.Message, true
			}
			if !end.Proxy.OptedOut {
				end.Proxy.Answer, end.Proxy.Reason = mesh.Unknown, gap.Message
			}
		}
	}
	return end
}

// asReplica returns the end with the labels and address of one of its pods.
func (e *End) asReplica(replica *workload.Replica) *End {
	pod := *e
	pod.IP = replica.IP
	if replica.Labels != nil && replica.Labels != e.labels() {
		metadata := slices.DeleteFunc(slices.Clone(e.Pod.Get("metadata").Entries()), func(field *document.Node) bool { return field.Key == "labels" })
		fields := slices.DeleteFunc(slices.Clone(e.Pod.Entries()), func(field *document.Node) bool { return field.Key == "metadata" })
		pod.Pod = document.View(append(fields, document.View(append(metadata, replica.Labels.As("labels"))...).WithKey("metadata"))...)
	}
	return &pod
}

// Account returns the service account as it appears in Istio principals, without the trust domain:
// ns/NAMESPACE/sa/NAME.
func (e *End) Account() string { return "ns/" + e.Object.Namespace + "/sa/" + e.account() }

// SharesAccount reports whether the pod uses the default service account.
func (e *End) SharesAccount() bool { return e.account() == topology.DefaultAccount }

// Sidecar reports whether the pods have a sidecar. In ambient mode they do not.
func (e *End) Sidecar() mesh.Answer { return e.Proxy.Answer }

// AsItRuns treats the end as a live pod: it takes its owner's name, and only has a sidecar if the
// container exists.
func (e *End) AsItRuns() {
	e.Object, e.IP = workload.OwnerOf(e.In.Root), workload.ReplicaOf(e.Pod).IP
	if e.Sidecar() != mesh.No && e.In.Root.Get("kind").Text() == "Pod" && mesh.FindSidecar(e.Pod).Container == nil {
		e.Proxy = mesh.Membership{Answer: mesh.No, Reason: "it runs without istio-proxy", Node: e.Pod, Ambient: e.Proxy.Ambient}
	}
}

// unknownModeReason explains why the end's mode is unknown.
func (e *End) unknownModeReason() string {
	reason := fmt.Sprintf("cannot determine whether %s has a sidecar: %s", e.displayName(), e.Proxy.Reason)
	switch {
	case e.Proxy.Answer != mesh.No:
	case mesh.IsRunning(e.Pod):
		return fmt.Sprintf("istio-cni has not finished enrolling %s in ambient mode; check the ztunnel on its node", e.displayName())
	case e.conflicting:
		return fmt.Sprintf("cannot determine whether %s is in ambient mode: %s", e.displayName(), e.Proxy.Reason)
	default:
		reason = fmt.Sprintf("cannot determine whether %s is in ambient mode: the labels of its namespace are unknown", e.displayName())
	}
	switch {
	case e.Pod == nil || strings.Contains(e.Proxy.Reason, ";"):
		return reason
	case e.Object.Namespace == "":
		return reason + "; set --namespace, and add that Namespace with --context-file"
	default:
		return reason + "; add that Namespace with --context-file"
	}
}

// proxyName names the proxy of a pod in the mesh, for messages.
func (e *End) proxyName() string {
	if e.hasProxy() {
		return "its sidecar"
	}
	return "ztunnel"
}

// dialsPods reports whether the end connects directly to the pods of a Service.
func (e *End) dialsPods(service surroundings.Object) bool {
	return surroundings.Headless(service) && !e.gateway
}

func (e *End) labels() *document.Node { return e.Pod.At("metadata", "labels") }

// account returns the name of the service account.
func (e *End) account() string { return topology.ServiceAccount(e.Pod) }

func (e *End) origin() topology.Origin {
	return topology.Origin{Namespace: e.Object.Namespace, Pod: e.Pod}
}

// displayName returns the end's name for messages.
func (e *End) displayName() string { return cmp.Or(e.Called, e.Object.Name) }
