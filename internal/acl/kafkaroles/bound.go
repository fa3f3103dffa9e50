package kafkaroles

import (
	"cmp"
	"context"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/findings/about"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// BoundTo returns the subjects that RoleBindings bind to a Role. A finding on the Role is about each
// of them.
func BoundTo(ctx context.Context, state surroundings.Surroundings, role verdict.Object) (all []about.Item) {
	if role.Kind != RoleKind.Name {
		return nil
	}
	bindings, _ := state.Objects(ctx, BindingKind, role.Namespace)
	bindings = slices.Clone(bindings)
	for _, gap := range surroundings.Gaps(ctx, state, BindingKind, role.Namespace) {
		bindings = append(bindings, gap.Versions...) // any of them may be applied
	}
	for _, binding := range bindings {
		if ref := binding.Root.Get("roleRef"); ref.Get("kind").Text() != role.Kind || ref.Get("name").Text() != role.Name {
			continue
		}
		for _, subject := range subjectsOf(binding.Root) {
			subject.Namespace = cmp.Or(subject.Namespace, role.Namespace)
			name := verdict.Object{Kind: subject.Kind, Name: subject.Name}
			if namespace, account, ok := subject.Account(); ok {
				name = verdict.Object{Kind: surroundings.ServiceAccount.Name, Namespace: namespace, Name: account}
			}
			all = append(all, about.Item{"principal": name.String(), about.OnlyCluster: binding.Root.At("metadata", "labels", ClusterLabel).Text()})
		}
	}
	return all
}

// Bound is what one RoleBinding grants.
type Bound struct {
	// ACLs include the permissions on subjects and connectors.
	ACLs []access.Binding
	// Subjects maps each principal to the first subject that has it.
	Subjects map[string]*document.Node
	// Teams maps the namespaces in Delegated to their subjects.
	Delegated []Delegation
	Teams     map[string]*document.Node
	// Invalid lists the parts of the binding itself that the controller rejects.
	Invalid []*Problem
}

// ReadBinding resolves the manifest of a RoleBinding as if its namespace could grant anything. The result
// is empty unless its Role is known and has Kafka rules.
func ReadBinding(ctx context.Context, state surroundings.Surroundings, root *document.Node, namespace string) (bound Bound) {
	if root.At("roleRef", "kind").Text() != RoleKind.Name {
		return bound
	}
	role, known := state.Object(ctx, RoleKind, namespace, root.At("roleRef", "name").Text())
	if known != surroundings.Found {
		return bound
	}
	var objects Objects
	namespace = cmp.Or(namespace, "NAMESPACE")
	objects.Add(nil, role.Root, namespace)
	objects.Add(nil, root, namespace)
	binding := objects.Bindings[0]
	domain, _ := mesh.TrustDomain(ctx, mesh.Sidecar{}, state)
	target := Target{Namespace: namespace, Name: binding.Cluster, Account: func(namespace, name string) string {
		return "User:" + identity.ID{TrustDomain: cmp.Or(domain, "cluster.local"), Namespace: namespace, Account: name}.String()
	}}
	for _, outcome := range objects.Resolve(target).Outcomes {
		if outcome.Object == &binding.Object {
			bound.ACLs, bound.Delegated = slices.Concat(outcome.ACLs, outcome.REST), outcome.Delegated
			bound.Invalid = slices.DeleteFunc(outcome.Problems, func(p *Problem) bool { return p.Reason != Invalid || p.In != &binding.Object })
		}
	}
	bound.Subjects, bound.Teams = map[string]*document.Node{}, map[string]*document.Node{}
	for _, subject := range slices.Backward(binding.Subjects) {
		if team := subject.team(); team != "" {
			bound.Teams[team] = subject.At.Get("name")
		}
		if principals, err := (&resolver{Target: target}).principals(binding, subject.RoleSubject); err == nil {
			bound.Subjects[principals[0]] = cmp.Or(subject.At.Get("name"), subject.At)
		}
	}
	return bound
}

// OtherDelegations returns those of the other RoleBindings in a binding's namespace that can apply to the
// same Kafka cluster.
func OtherDelegations(ctx context.Context, state surroundings.Surroundings, root *document.Node, namespace string) (all []Delegation) {
	own := readObject(nil, root, namespace)
	bindings, _ := state.Objects(ctx, BindingKind, namespace)
	for _, binding := range bindings {
		other := readObject(nil, binding.Root, namespace)
		if other.Name != own.Name && (other.Cluster == own.Cluster || other.Cluster == "" || own.Cluster == "") &&
			slices.ContainsFunc(subjectsOf(binding.Root), func(s Subject) bool { return s.team() != "" }) {
			all = append(all, ReadBinding(ctx, state, binding.Root, namespace).Delegated...)
		}
	}
	return all
}
