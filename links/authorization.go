package links

import (
	"context"
	"fmt"
	"slices"
	"strconv"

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
	// authenticated is true if the client uses Istio mTLS. Otherwise it has no identity.
	authenticated      bool
	namespace, account string
	// domains holds the mesh trust domain and its aliases, or is empty if they are unknown.
	domains []string
	port    int
}

// Admits evaluates a pod's AuthorizationPolicies for a client that connects to port over wire.
//
// A matching DENY policy takes precedence. Then, if any ALLOW policy applies to the pod, one must
// match (pilot/pkg/security/authz/builder). A matching CUSTOM policy makes the result unknown.
func Admits(ctx context.Context, state surroundings.Surroundings, wire Wire, from, pod *End, port int) Decision {
	client := &caller{wire == Mutual, from.Object.Namespace, from.account(), domainsOf(state.Mesh(ctx)), port}
	policies, complete := policiesOf(ctx, state, pod)
	for _, policy := range policies["CUSTOM"] {
		if fits, node := policy.matches(client, true); fits != mesh.No {
			return Decision{mesh.Unknown, "", fmt.Sprintf("AuthorizationPolicy %s delegates to an external authorizer", nameOf(policy.Object)), policy.Object, node}
		}
	}
	var possibleDeny *Decision
	for _, policy := range policies["DENY"] {
		switch fits, node := policy.matches(client, true); fits {
		case mesh.Yes:
			return Decision{mesh.No, verdict.LinkDenied, fmt.Sprintf("AuthorizationPolicy %s denies %s%s", nameOf(policy.Object), from.displayName(), httpConditionNote(node)), policy.Object, node}
		case mesh.Unknown:
			possibleDeny = &Decision{mesh.Unknown, "", fmt.Sprintf("AuthorizationPolicy %s may deny the client, depending on attributes that are unknown", nameOf(policy.Object)), policy.Object, node}
		case mesh.No:
		}
	}
	allowed := Decision{Answer: mesh.Yes, Because: "no AuthorizationPolicy blocks the client"}
	if allows := policies["ALLOW"]; len(allows) > 0 {
		allowed = Decision{mesh.No, verdict.LinkNotAllowed, notAllowed(allows, client, from), allows[0].Object, allows[0].Root.Get("spec")}
		for _, policy := range allows {
			fits, node := policy.matches(client, false)
			if fits == mesh.Yes {
				allowed = Decision{Answer: mesh.Yes, Because: fmt.Sprintf("AuthorizationPolicy %s allows the client", nameOf(policy.Object)), In: policy.Object, Node: node}
				break
			}
			if fits == mesh.Unknown {
				allowed = Decision{mesh.Unknown, "", fmt.Sprintf("AuthorizationPolicy %s may allow the client, depending on attributes that are unknown", nameOf(policy.Object)), policy.Object, node}
			}
		}
	}
	switch {
	case allowed.Answer == mesh.No && complete:
		return allowed
	case allowed.Answer == mesh.No:
		return Decision{mesh.Unknown, "", allowed.Because + "; another policy that is not visible may allow it", allowed.In, allowed.Node}
	case possibleDeny != nil:
		return *possibleDeny
	case allowed.Answer == mesh.Yes && !complete:
		return Decision{Answer: mesh.Unknown, Because: "not all AuthorizationPolicies are visible"}
	default:
		return allowed
	}
}

// notAllowed explains that no ALLOW policy matches.
func notAllowed(allows []policy, client *caller, from *End) string {
	because := fmt.Sprintf("AuthorizationPolicy %s does not allow %s", nameOf(allows[0].Object), from.displayName())
	if !client.authenticated {
		because += ", which has no identity without Istio mTLS"
	}
	return because
}

// policy is an AuthorizationPolicy that applies to a pod.
type policy struct {
	surroundings.Object
	namespace string
}

// policiesOf returns the policies that apply to a pod, keyed by action. It skips dry-run policies
// and those that target gateways or waypoints.
func policiesOf(ctx context.Context, state surroundings.Surroundings, pod *End) (by map[string][]policy, complete bool) {
	namespaces := []string{pod.Object.Namespace, state.Mesh(ctx).RootNamespace}
	by, complete = map[string][]policy{}, !slices.Contains(namespaces, "")
	for i, namespace := range namespaces {
		if namespace == "" || slices.Contains(namespaces[:i], namespace) {
			continue
		}
		all, known := state.Objects(ctx, surroundings.AuthorizationPolicy, namespace)
		complete = complete && known
		for _, object := range all {
			spec := object.Root.Get("spec")
			dryRun, _ := strconv.ParseBool(object.Root.At("metadata", "annotations", "istio.io/dry-run").Text())
			if dryRun || spec.Get("targetRef") != nil || len(spec.Get("targetRefs").Items()) > 0 ||
				!surroundings.HasLabels(pod.labels(), spec.At("selector", "matchLabels")) {
				continue
			}
			action := spec.Get("action").Text()
			if action == "" {
				action = "ALLOW"
			}
			by[action] = append(by[action], policy{object, namespace})
		}
	}
	return by, complete
}

// matches reports whether any rule of the policy matches the client, and returns that rule.
func (p policy) matches(client *caller, denies bool) (answer mesh.Answer, node *document.Node) {
	answer, node = mesh.No, p.Root.Get("spec")
	for _, rule := range p.Root.At("spec", "rules").Items() {
		switch fits := p.matchRule(rule, client, denies); fits {
		case mesh.Yes:
			return mesh.Yes, rule
		case mesh.Unknown:
			answer, node = mesh.Unknown, rule
		case mesh.No:
		}
	}
	return answer, node
}

// httpConditionNote explains why a DENY rule with HTTP conditions matches a Kafka connection. It
// returns "" for other rules.
func httpConditionNote(rule *document.Node) string {
	if hasHTTPConditions(rule) {
		return ": Istio ignores HTTP conditions on this port, and the rest of the rule matches"
	}
	return ""
}

// hasHTTPConditions reports whether a rule has conditions that a TCP connection cannot meet.
func hasHTTPConditions(rule *document.Node) bool {
	return slices.ContainsFunc(conditionsOf(rule), func(c condition) bool { return c.forHTTP })
}
