package operatornet

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// Exposure is whether the mesh lets others than Strimzi's own components reach a port.
type Exposure struct {
	Open mesh.Answer
	// Because is a clause that explains an answer other than No.
	Because string
}

// worsen keeps the first answer that is the closest to Yes.
func (e *Exposure) worsen(open mesh.Answer, format string, arguments ...any) {
	if e.Open != mesh.Yes && e.Open != open && open != mesh.No {
		*e = Exposure{open, fmt.Sprintf(format, arguments...)}
	}
}

// ExposureOf checks that a port of the Kafka nodes is STRICT and limited to Strimzi's service accounts.
// A policy that is not among the manifests protects nothing, but one that could not be read may.
func ExposureOf(ctx context.Context, m *strimzi.Model, port int, state surroundings.Surroundings) Exposure {
	found, whole := Exposure{Open: mesh.No}, surroundings.Whole(state, surroundings.Unknown)
	for _, g := range m.Nodes() {
		if !operated.Listens(m, g, port) {
			continue
		}
		if why := Undecided(ctx, m, g, state); why != "" {
			found.worsen(mesh.Unknown, "%s", why)
			continue
		}
		end := End(ctx, m, g, state)
		if found.checkMTLS(ctx, end, port, whole); found.Open != mesh.Yes {
			found.checkPolicies(ctx, m, end, port, state)
		}
	}
	return found
}

func (e *Exposure) checkMTLS(ctx context.Context, nodes *links.End, port int, whole surroundings.Surroundings) {
	peerMode := mesh.PeerMode
	switch mode := nodes.Proxy.Mode(); {
	case mode == mesh.NoMesh:
		e.worsen(mesh.Yes, "the nodes are not in the mesh: %s", nodes.Proxy.Reason)
	case mode == mesh.AmbientMode:
		peerMode = mesh.ZtunnelPeerMode
	case mesh.InboundBypass(nodes.Pod, port) != nil:
		e.worsen(mesh.Yes, "the port bypasses the sidecar")
	case mode == mesh.UnknownMode:
		e.worsen(mesh.Unknown, "the nodes may not be in the mesh: %s; add the Namespace with --context-file", nodes.Proxy.Reason)
	}
	peer, known := peerMode(ctx, whole, mesh.Inbound{Namespace: nodes.Object.Namespace, Labels: nodes.Pod.At("metadata", "labels"), Port: port})
	switch gap := hidden(ctx, whole, surroundings.PeerAuthentication, nodes.Object.Namespace); {
	case gap != "":
		e.worsen(mesh.Unknown, "%s", gap)
	case known == surroundings.Unknown:
		e.worsen(mesh.Unknown, "it is unknown which PeerAuthentication applies")
	case known == surroundings.Absent:
		e.worsen(mesh.Yes, "no PeerAuthentication was found that makes it STRICT")
	case peer.Mode != "STRICT":
		e.worsen(mesh.Yes, "PeerAuthentication %s makes it %s", peer.Policy.Root.At("metadata", "name").Text(), peer.Mode)
	}
}

// hidden returns why objects of a kind that can apply to a namespace are unknown, or "".
func hidden(ctx context.Context, state surroundings.Surroundings, kind surroundings.Kind, namespace string) string {
	for _, gap := range slices.Concat(surroundings.Gaps(ctx, state, kind, namespace), surroundings.Gaps(ctx, state, kind, state.Mesh(ctx).RootNamespace)) {
		if !gap.Partial {
			return gap.Message
		}
	}
	return ""
}

// checkPolicies asks the AuthorizationPolicies about strangers, and about each account that they name.
func (e *Exposure) checkPolicies(ctx context.Context, m *strimzi.Model, nodes *links.End, port int, state surroundings.Surroundings) {
	namespace := m.Object.Namespace
	own, listed := state.Objects(ctx, surroundings.AuthorizationPolicy, namespace)
	root, _ := state.Objects(ctx, surroundings.AuthorizationPolicy, state.Mesh(ctx).RootNamespace)
	if gap := hidden(ctx, state, surroundings.AuthorizationPolicy, namespace); gap != "" {
		e.worsen(mesh.Unknown, "%s", gap)
		return
	}
	// A cluster lists PeerAuthentications, but does not watch AuthorizationPolicies.
	if _, live := state.Objects(ctx, surroundings.PeerAuthentication, namespace); live && !listed && len(own)+len(root) == 0 {
		e.worsen(mesh.Unknown, "no AuthorizationPolicy was read; run sluice check on the resource with the output of sluice context export")
		return
	}
	allowed, managed := ownAccounts(ctx, m, state)
	callers := []account{{anyName, anyName}, {cmp.Or(namespace, anyName), anyName}}
	for _, policy := range slices.Concat(own, root) {
		callers = appendNamed(callers, policy.Root.At("spec", "rules"), cmp.Or(namespace, anyName))
	}
	whole := surroundings.Whole(state, surroundings.Unknown)
	for _, caller := range callers {
		if slices.Contains(allowed, caller) || e.Open == mesh.Yes {
			continue
		}
		switch decision := links.Admits(ctx, whole, links.HBONE, caller.end(), nodes, port); {
		case decision.Answer == mesh.Unknown:
			e.worsen(mesh.Unknown, "%s", decision.Because)
		case decision.Answer == mesh.No:
		case caller == account{anyName, anyName}:
			e.worsen(mesh.Yes, "no enforced AuthorizationPolicy was found that limits it to Strimzi's service accounts")
		case !managed && strings.Contains(caller.name, "operator") && !strings.Contains(caller.String(), "*") && !strings.HasSuffix(caller.name, "-entity-operator"):
			e.worsen(mesh.Unknown, "it is open to %s, which may be the Cluster Operator; pass its Deployment with --context-file", caller)
		default:
			e.worsen(mesh.Yes, "the AuthorizationPolicies admit %s", caller)
		}
	}
}

// account is a service account.
type account struct{ namespace, name string }

// anyName stands for a name, or the part of one, that no policy mentions.
const anyName = "x--any--x"

func (a account) String() string {
	return "service account " + strings.ReplaceAll(a.namespace+"/"+a.name, anyName, "*")
}

func (a account) end() *links.End {
	spec := document.NewMapping(document.NewString(a.name).WithKey("serviceAccountName"))
	return &links.End{Object: verdict.Object{Namespace: a.namespace, Name: a.String()}, Pod: document.NewMapping(spec.WithKey("spec"))}
}

// ownAccounts returns the accounts of the cluster's components. managed is true if they include its
// Cluster Operator's.
func ownAccounts(ctx context.Context, m *strimzi.Model, state surroundings.Surroundings) (all []account, managed bool) {
	for _, name := range m.Accounts() {
		all = append(all, account{m.Object.Namespace, name})
	}
	for _, manager := range strimzi.Managers(ctx, state, m.Resource.Root, m.Object.Namespace) {
		all, managed = append(all, account{manager.Namespace, topology.ServiceAccount(manager.Pod)}), true
	}
	return all, managed
}

// principalEnd matches as much of /ns/NAMESPACE/sa/NAME as a principal with a wildcard has.
var principalEnd = regexp.MustCompile(`/ns/([^/]+)(?:/sa/([^/]+))?|([^/]+)/sa/([^/]+)$`)

// appendNamed adds accounts that match each value below a node, whether that is a principal, a
// namespace or a service account. An account that no rule is about behaves like a stranger.
func appendNamed(all []account, node *document.Node, namespace string) []account {
	if node == nil || node.Key == "to" {
		return all
	}
	for _, child := range node.Children {
		all = appendNamed(all, child, namespace)
	}
	value := strings.ReplaceAll(node.Text(), "*", anyName)
	named := []account{{value, anyName}, {namespace, value}}
	if match := principalEnd.FindStringSubmatch(value); match != nil {
		named = []account{{cmp.Or(match[1], match[3]), cmp.Or(match[2], match[4], anyName)}}
	} else if first, second, ok := strings.Cut(value, "/"); ok {
		named = []account{{first, second}}
	}
	for _, one := range named {
		if value != "" && !slices.Contains(all, one) {
			all = append(all, one)
		}
	}
	return all
}
