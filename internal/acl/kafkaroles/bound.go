package kafkaroles

import (
	"cmp"
	"context"
	"slices"

	"github.com/sluice-dev/sluice/internal/findings/about"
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
