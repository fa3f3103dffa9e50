// Package companions writes the objects that belong beside a workload and that no pod can
// carry: what the mesh and the eviction of pods have to be told of Kafka and ZooKeeper.
package companions

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/strimzi"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Companion is an object that a workload needs and does not have.
type Companion struct {
	Reason verdict.Code
	Object verdict.Object
	// Why is for the person who commits it: half a sentence without a full stop.
	Why string

	manifest any
}

// Omission is an object that is not written.
type Omission struct {
	Reason  verdict.Code
	Message string
	// Near is where that is decided, and In the object that it is written in; the zero
	// Object for the workload's own.
	Near *document.Node
	In   surroundings.Object
}

// Companions are what belongs beside one workload.
type Companions struct {
	Missing []Companion
	Left    []Omission
}

// Inputs is what lies around a workload.
type Inputs interface {
	surroundings.Surroundings
	// Described reports whether there is an object of that kind and name at all, also one
	// that is described in several ways, which is unknown to all other questions.
	Described(kind surroundings.Kind, namespace, name string) bool
	// Clients are all workloads that may dial others.
	Clients() []*links.Client
	// AllClients says that there are no others, so that policies may deny others.
	AllClients() bool
	// Expose is where clients outside of the mesh are to find brokers whose pods do not say it; nil where
	// nobody has asked for that.
	Expose() *workload.Exposure
}

// search is the search for the companions of one workload.
type search struct {
	Companions
	workload *workload.Workload
	around   Inputs
	surface  pods.Surface
	// plain says whether clients send plaintext where no DestinationRule decides, and plainBy
	// by which policy.
	plain   surroundings.Knowledge
	plainBy mesh.PeerTLS
	// labels select the pods; selector is the whole selector of the workload.
	labels, selector *document.Node
	// outside is how clients outside of the mesh are to reach the pods.
	outside exposed
	// withheld are ports that get neither STRICT nor an AuthorizationPolicy, because an operator needs them.
	withheld []int
}

// Of finds the companions of a workload. Each kind of them is either missing or left, for
// a reason.
func Of(ctx context.Context, w *workload.Workload, around Inputs) Companions {
	s := &search{workload: w, around: around}
	if !s.applicable() {
		return s.Companions
	}
	s.budget(ctx)
	s.surface = pods.Look(ctx, w, around)
	if !s.inMesh(ctx) {
		return s.Companions
	}
	s.outside = s.exposure()
	s.service(ctx)
	if !s.inRootNamespace(ctx) {
		s.peerAuthentication(ctx)
		s.electionRetry(ctx)
		s.authorization(ctx)
		s.access(ctx)
	}
	s.lead(ctx)
	s.services()
	return s.Companions
}

// inMesh reports whether mesh objects can be written for the pods, and says why not.
func (s *search) inMesh(ctx context.Context) bool {
	switch member := s.surface.Membership; {
	case member.Answer == mesh.No:
		s.leave(verdict.CompanionOutside, member.Node, "nothing is written for the mesh: %s", member.Reason)
	case s.namespace() == "":
		// Policies name service accounts by it.
		s.leave(verdict.CompanionMeshUnknown, s.workload.Root, "nothing is written for the mesh: the pod's namespace is not known; name it with --namespace")
	case member.Answer == mesh.Unknown:
		s.leave(verdict.CompanionMeshUnknown, member.Node, "nothing is written for the mesh: %s; give the Namespace with --context", member.Reason)
	default:
		s.plainBy, s.plain = mesh.PlainClients(ctx, s.around, s.namespace())
		return true
	}
	return false
}

// inRootNamespace reports, and says, that policies cannot be limited to the pods.
func (s *search) inRootNamespace(ctx context.Context) bool {
	if s.namespace() != s.around.Mesh(ctx).RootNamespace {
		return false
	}
	s.leave(verdict.CompanionRootNamespace, s.workload.Root, "no policy and no EnvoyFilter is written: in %s, the root namespace of the mesh, one for certain pods is ignored, or is for all namespaces", s.namespace())
	return true
}

// services looks at the Services that select the pods.
func (s *search) services() {
	for i := range s.surface.Services {
		if reach := &s.surface.Services[i]; reach.Headless && len(reach.Ports) > 0 || reach.Refused {
			s.destinationRule(reach)
		}
		s.protocols(&s.surface.Services[i])
	}
}

// applicable finds how to select the pods, and whether anything is to be written at all.
func (s *search) applicable() bool {
	w := s.workload
	root := w.Root
	s.selector = root.At("spec", "selector")
	s.labels = s.selector.Get("matchLabels")
	if w.Pod == w.Root {
		s.labels = root.At("metadata", "labels")
	}
	if len(s.labels.Entries()) == 0 {
		s.labels = w.Pod.At("metadata", "labels")
	}
	operated := slices.ContainsFunc(w.Processes, func(p *workload.Process) bool { return p.Owner != nil })
	switch {
	case !slices.ContainsFunc(w.Processes, func(p *workload.Process) bool { return p.Role.Serves() }):
		s.leave(verdict.CompanionNoServer, root, "nothing is written: the pods run neither brokers, controllers nor ZooKeeper")
	case operated && strimzi.ClusterOf(w.Pod) != "":
		s.leave(verdict.CompanionOperator, root, "nothing is written for pods that Strimzi creates: pass the Kafka resource %s and its KafkaNodePools instead", strimzi.ClusterOf(w.Pod))
	case operated:
		s.leave(verdict.CompanionOperator, root, "nothing is written: an operator makes these pods and what belongs beside them")
	case workload.ControllerOf(root) != nil:
		s.leave(verdict.CompanionControlled, workload.ControllerOf(root), "nothing is written: a controller made this object")
	case len(s.labels.Entries()) == 0 || root.At("metadata", "name").Text() == "":
		s.leave(verdict.CompanionNoSelector, cmp.Or(s.labels, root), "nothing is written: there is no name, or no label to select the pods by")
	default:
		return true
	}
	return false
}

func (s *search) leave(reason verdict.Code, near *document.Node, format string, arguments ...any) {
	s.leaveTo(reason, surroundings.Object{}, near, format, arguments...)
}

// leaveTo is leave for what another object decides. What is said of one port is not said again
// of the next.
func (s *search) leaveTo(reason verdict.Code, in surroundings.Object, near *document.Node, format string, arguments ...any) {
	if near == nil {
		near = in.Root
	}
	if left := (Omission{Reason: reason, Message: fmt.Sprintf(format, arguments...), Near: near, In: in}); !slices.Contains(s.Left, left) {
		s.Left = append(s.Left, left)
	}
}

// write adds a companion, unless its name is taken.
func (s *search) write(kind surroundings.Kind, reason verdict.Code, m manifest, why string, arguments ...any) bool {
	if namespace, name := m.Metadata.Namespace, m.Metadata.Name; s.around.Described(kind, namespace, name) {
		s.leave(verdict.CompanionNameTaken, s.workload.Root, "no %s is written (%s): there is one called %s, which is for something else or written in several ways", kind.Name, reason, name)
		return false
	}
	s.Missing = append(s.Missing, Companion{
		Reason: reason, Why: fmt.Sprintf(why, arguments...), manifest: m, Object: m.object(),
	})
	return true
}

// ForPlaintext is the DestinationRule of a Service whose pods have no sidecar, where a rule for all
// hosts has clients send them mTLS.
func ForPlaintext(service mesh.Host) Companion {
	m := newManifest(service.Namespace, "networking.istio.io/v1", "DestinationRule", service.Name, destinationRuleSpec{service.Name, trafficPolicy{mtls{"DISABLE"}}})
	return Companion{
		Reason: verdict.CompanionPlainServer, manifest: m, Object: m.object(),
		Why: "its pods have no sidecar, and a rule for all hosts has clients in the mesh send them mTLS, which they cannot read",
	}
}

func (s *search) namespace() string { return s.workload.Object.Namespace }
