// Package links says who can connect to whom in a mesh, hop by hop, as Istio decides it: by which
// TLS a connection leaves the client's proxy, what the server's proxy demands, and whom policies
// let in.
package links

import (
	"cmp"
	"context"
	"fmt"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// End is a pod at one end of a connection, or the template of several.
type End struct {
	// Object is what has the pod, and In where that is written.
	Object verdict.Object
	In     surroundings.Object
	// Pod has the pod's metadata and spec.
	Pod *document.Node
	// Proxy says whether the pod has Istio's sidecar, and why.
	Proxy mesh.Membership
	// Called replaces the name of Object in messages: the node pool of a Kafka resource, for example.
	Called string
	// ambient says that the proxy of its node takes the place of a sidecar, which is not followed:
	// nobody knows then what comes through.
	ambient bool
	// gateway says that the pod is a gateway: it knows all Services, whatever Sidecar resources say, and
	// dials pods behind a headless one by the Service's endpoints.
	gateway bool
}

// NewEnd reads the pod of an object; nil for an object that has none.
func NewEnd(ctx context.Context, in surroundings.Object, namespace string, around surroundings.Surroundings) *End {
	w := workload.Outline(in.Root, namespace)
	if w == nil {
		return nil
	}
	end := &End{Object: w.Object, In: in, Pod: w.Pod, Proxy: w.InMesh(ctx, around)}
	labels, _ := around.Namespace(ctx, w.Object.Namespace)
	if end.ambient = end.Proxy.Answer != mesh.Yes && mesh.InAmbient(w.Pod, labels.Labels); end.ambient {
		end.Proxy.Answer = mesh.Unknown
	}
	return end
}

// Account is its service account, as policies of the mesh name it without the trust domain:
// ns/NAMESPACE/sa/NAME.
func (e *End) Account() string { return "ns/" + e.Object.Namespace + "/sa/" + e.account() }

// SharesAccount reports whether the account is the one of all pods that name none.
func (e *End) SharesAccount() bool { return e.account() == "default" }

// Sidecar says whether its pods have one. In ambient mode they do not.
func (e *End) Sidecar() mesh.Answer {
	if e.ambient {
		return mesh.No
	}
	return e.Proxy.Answer
}

// AsItRuns names a pod by its workload, and goes by the containers that it has.
func (e *End) AsItRuns() {
	e.Object = workload.OwnerOf(e.In.Root)
	if e.Sidecar() != mesh.No && e.In.Root.Get("kind").Text() == "Pod" && mesh.FindSidecar(e.Pod).Container == nil {
		e.Proxy = mesh.Membership{Answer: mesh.No, Reason: "it runs without istio-proxy", Node: e.Pod}
	}
}

// unclear says why nobody knows whether the end has a sidecar.
func (e *End) unclear() string {
	if e.ambient {
		return e.called() + " is in ambient mode, which is not followed"
	}
	return fmt.Sprintf("whether %s has a sidecar is not known: %s", e.called(), e.Proxy.Reason)
}

// dialsPods reports whether the end dials the pods of a Service themselves, by their names.
func (e *End) dialsPods(service surroundings.Object) bool {
	return surroundings.Headless(service) && !e.gateway
}

func (e *End) labels() *document.Node { return e.Pod.At("metadata", "labels") }

// account is the name of its service account.
func (e *End) account() string {
	spec := e.Pod.Get("spec")
	return cmp.Or(spec.Get("serviceAccountName").Text(), spec.Get("serviceAccount").Text(), "default")
}

// called is the end as a sentence names it.
func (e *End) called() string { return cmp.Or(e.Called, e.Object.Name) }
