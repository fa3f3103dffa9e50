package links

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// Decision is the result of evaluating a pod's AuthorizationPolicies for a client.
type Decision struct {
	Answer mesh.Answer
	Code   verdict.Code
	// Because is a clause that gives the reason. Node is the deciding field in the object In.
	Because string
	In      surroundings.Object
	Node    *document.Node
}

// caller holds the client attributes that policies match on.
type caller struct {
	// authenticated is true if the client uses Istio mTLS or HBONE. Otherwise it has no identity.
	authenticated bool
	// namespace is empty if the client's identity is unknown.
	namespace, account string
	// anyNamespace is true if that is because its manifest names none.
	anyNamespace bool
	// domains holds the mesh trust domain and its aliases, or is empty if they are unknown.
	domains []string
	port    int
	// http is true if the proxy handles the connection as HTTP.
	http bool
	// ztunnel is true if ztunnel enforces the policies, instead of a sidecar.
	ztunnel bool
}

func (t *Tracer) callerOf(ctx context.Context, wire Wire, from, pod *End, port int) *caller {
	client := &caller{account: from.account(), domains: domainsOf(t.state.Mesh(ctx)), port: port, ztunnel: pod.Proxy.Mode() == mesh.AmbientMode}
	client.authenticated = wire == HBONE || wire == Mutual && !client.ztunnel
	if from.Pod != nil {
		client.namespace = from.Object.Namespace
	}
	client.anyNamespace = from.Pod != nil && client.namespace == ""
	return client
}

// Admits evaluates a pod's AuthorizationPolicies for a TCP client that connects to port over wire.
func Admits(ctx context.Context, state surroundings.Surroundings, wire Wire, from, pod *End, port int) Decision {
	t := NewTracer(state, Topology{})
	return t.authorizerOf(ctx, pod).decide(t.callerOf(ctx, wire, from, pod, port), from)
}

// authorizer holds the AuthorizationPolicies that apply to a pod, by action.
type authorizer struct {
	custom, deny, allow ruleSet
	// complete is false if there may be more policies. hasHTTP is true if any has an HTTP condition.
	complete, hasHTTP bool
	// doubt is set if a policy has a field that is not modeled.
	doubt outcome
}

// authorizerOf returns the policies that apply to a pod. It skips dry-run policies and those that
// target gateways or waypoints.
func (t *Tracer) authorizerOf(ctx context.Context, pod *End) *authorizer {
	return cached(t.authorizers, podKey{pod.Pod, pod.Object.Namespace}, func() *authorizer {
		a := &authorizer{complete: pod.Object.Namespace != "" || t.state.isComplete(ctx, surroundings.AuthorizationPolicy, "")}
		a.complete = a.complete && t.state.Mesh(ctx).RootNamespace != ""
		for _, namespace := range t.scopesOf(ctx, pod) {
			a.complete = a.complete && t.state.isComplete(ctx, surroundings.AuthorizationPolicy, namespace)
			for _, object := range t.selecting(ctx, surroundings.AuthorizationPolicy, namespace, pod.labels()) {
				if dryRun, _ := strconv.ParseBool(object.Root.At("metadata", "annotations", "istio.io/dry-run").Text()); !dryRun && !targetsGateway(object) {
					a.add(cached(t.policies, object.Root, func() *policy { return newPolicy(object, namespace) }))
					a.doubt.worsen(t.checkFields(object))
				}
			}
		}
		return a
	})
}

func (a *authorizer) add(p *policy) {
	switch p.Root.At("spec", "action").Text() {
	case "", "ALLOW":
		a.allow.add(p)
	case "DENY":
		a.deny.add(p)
	case "CUSTOM":
		a.custom.add(p)
	default: // AUDIT decides nothing
		return
	}
	a.hasHTTP = a.hasHTTP || slices.ContainsFunc(p.rules, func(r *rule) bool { return r.hasHTTP })
}

// decide evaluates the policies for a client.
//
// A matching DENY policy takes precedence. Then, if any ALLOW policy applies to the pod, one must
// match (pilot/pkg/security/authz/builder). A matching CUSTOM policy leaves a yes unknown.
func (a *authorizer) decide(client *caller, from *End) Decision {
	denied, by := a.deny.match(client, true)
	if denied == mesh.Yes {
		return Decision{mesh.No, verdict.LinkDenied, fmt.Sprintf("AuthorizationPolicy %s denies %s%s", by.policy.name, from.displayName(), httpConditionNote(by)), by.policy.Object, by.node}
	}
	allowed := a.allows(client, from)
	switch custom, delegating := a.custom.match(client, true); {
	case allowed.Answer == mesh.No && a.complete:
		return allowed
	case allowed.Answer == mesh.No:
		return Decision{mesh.Unknown, "", allowed.Because + "; another policy that is not visible may allow it", allowed.In, allowed.Node}
	case custom != mesh.No && !client.ztunnel: // ztunnel ignores CUSTOM
		return delegating.undecided("delegates to an external authorizer; use --probe")
	case denied == mesh.Unknown:
		return by.undecided("may deny the client, depending on " + by.dependency(client))
	case allowed.Answer == mesh.Yes && !a.complete:
		return Decision{Answer: mesh.Unknown, Because: "not all AuthorizationPolicies are visible"}
	default:
		return allowed
	}
}

// allows evaluates the ALLOW policies.
func (a *authorizer) allows(client *caller, from *End) Decision {
	first := a.allow.first
	if first == nil {
		return Decision{Answer: mesh.Yes, Because: "no AuthorizationPolicy blocks the client"}
	}
	switch answer, by := a.allow.match(client, false); {
	case answer == mesh.Yes && by.hasHTTP:
		return Decision{Answer: mesh.Yes, Because: "AuthorizationPolicy " + by.policy.name + " allows some of the client's HTTP requests", In: by.policy.Object, Node: by.node}
	case answer == mesh.Yes:
		return Decision{Answer: mesh.Yes, Because: "AuthorizationPolicy " + by.policy.name + " allows the client", In: by.policy.Object, Node: by.node}
	case answer == mesh.Unknown:
		return by.undecided("may allow the client, depending on " + by.dependency(client))
	}
	because := fmt.Sprintf("AuthorizationPolicy %s does not allow %s", first.name, from.displayName())
	if !client.authenticated {
		because += ", which has no identity without Istio mTLS"
	}
	return Decision{mesh.No, verdict.LinkNotAllowed, because, first.Object, first.Root.Get("spec")}
}

func (r *rule) undecided(clause string) Decision {
	return Decision{mesh.Unknown, "", "AuthorizationPolicy " + r.policy.name + " " + clause, r.policy.Object, r.node}
}

// dependency names the attribute that leaves a rule undecided, and what would settle it.
func (r *rule) dependency(client *caller) string {
	at := slices.IndexFunc(r.conditions, func(one *condition) bool {
		return !one.forHTTP && one.matches(client, r.policy.namespace) == mesh.Unknown
	})
	switch {
	case at < 0:
		return "attributes that are unknown"
	case !strings.HasPrefix(r.conditions[at].key, "source.") || r.conditions[at].key == "source.ip":
		return r.conditions[at].key + "; use --probe"
	case client.anyNamespace:
		return "its namespace; set --namespace"
	case client.namespace == "":
		return "its service account; add the manifest of its pods"
	default:
		return "the trust domain; add Istio's ConfigMap with --context-file"
	}
}

// policy is a parsed AuthorizationPolicy.
type policy struct {
	surroundings.Object
	name, namespace string
	rules           []*rule
}

func newPolicy(object surroundings.Object, namespace string) *policy {
	p := &policy{Object: object, name: nameOf(object), namespace: namespace}
	for _, node := range object.Root.At("spec", "rules").Items() {
		p.rules = append(p.rules, newRule(p, node))
	}
	return p
}

// ruleSet holds the rules of the policies with one action. Rules that only match certain namespaces
// or service accounts are indexed by them, so that a policy per client costs no more than one.
type ruleSet struct {
	first *policy
	all   []*rule
	// byKey and others hold indexes into all.
	byKey  map[string][]int
	others []int
}

func (s *ruleSet) add(p *policy) {
	if s.first == nil {
		s.first, s.byKey = p, map[string][]int{}
	}
	for _, r := range p.rules {
		keys := r.keys()
		for _, key := range keys {
			s.byKey[key] = append(s.byKey[key], len(s.all))
		}
		if keys == nil {
			s.others = append(s.others, len(s.all))
		}
		s.all = append(s.all, r)
	}
}

// match returns the first rule that matches the client, or else one that may.
func (s *ruleSet) match(client *caller, denies bool) (answer mesh.Answer, by *rule) {
	candidates := s.all
	if len(s.byKey) > 0 && (client.namespace != "" || !client.authenticated) {
		indexes := slices.Concat(s.others, s.byKey[client.namespace], s.byKey[client.path()])
		slices.Sort(indexes)
		candidates = make([]*rule, len(indexes))
		for i, index := range indexes {
			candidates[i] = s.all[index]
		}
	}
	answer = mesh.No
	for _, r := range candidates {
		matches := r.matches
		if client.ztunnel {
			matches = r.matchesInZtunnel
		}
		switch matches(client, denies) {
		case mesh.Yes:
			return mesh.Yes, r
		case mesh.Unknown:
			answer, by = mesh.Unknown, r
		case mesh.No:
		}
	}
	return answer, by
}

// httpConditionNote explains why a DENY rule with HTTP conditions matches a Kafka connection. It
// returns "" for other rules.
func httpConditionNote(r *rule) string {
	if r.hasHTTP {
		return ": Istio ignores HTTP conditions on this port, and the rest of the rule matches"
	}
	return ""
}

// hasHTTPConditions reports whether a rule has conditions that a TCP connection cannot meet.
func hasHTTPConditions(node *document.Node) bool { return newRule(&policy{}, node).hasHTTP }
