package kafkaroles

import (
	"errors"
	"slices"
)

// DelegatingNamespaces returns the sorted namespaces that bind a Role with GrantVerb to another one.
func (o *Objects) DelegatingNamespaces() []string {
	return o.delegating(func(b *Binding, team string) bool { return team != b.Namespace })
}

// DelegatingTo returns the sorted namespaces that bind a Role with GrantVerb to a namespace.
func (o *Objects) DelegatingTo(namespace string) []string {
	return o.delegating(func(_ *Binding, team string) bool { return team == namespace })
}

func (o *Objects) delegating(to func(b *Binding, team string) bool) []string {
	bound := map[roleKey]bool{}
	for _, b := range o.Bindings {
		if slices.ContainsFunc(b.Subjects, func(s Subject) bool { return s.team() != "" && to(b, s.team()) }) {
			bound[roleKey{b.RoleKind, b.Namespace, b.Role}] = true
		}
	}
	return o.namespaces(func(role *Role) bool {
		return bound[roleKey{role.Kind, role.Namespace, role.Name}] &&
			slices.ContainsFunc(role.Rules, func(rule Rule) bool { return slices.ContainsFunc(rule.Verbs, isGrant) })
	})
}

// Unbound returns the Roles with Kafka rules that no binding refers to.
func (o *Objects) Unbound() []*Role {
	bound := map[roleKey]bool{}
	for _, b := range o.Bindings {
		bound[roleKey{b.RoleKind, b.Namespace, b.Role}] = true
	}
	return slices.DeleteFunc(slices.Clone(o.Roles), func(role *Role) bool {
		return role.Context || role.Kind != RoleKind.Name || len(role.Rules) == 0 || bound[roleKey{role.Kind, role.Namespace, role.Name}]
	})
}

// Namespaces returns the sorted namespaces that have a Role that concerns Kafka.
func (o *Objects) Namespaces() []string { return o.namespaces(func(*Role) bool { return true }) }

func (o *Objects) namespaces(fits func(*Role) bool) (all []string) {
	for _, role := range o.Roles {
		if role.Kind == RoleKind.Name && fits(role) {
			all = append(all, role.Namespace)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Clusters returns the sorted values of ClusterLabel.
func (o *Objects) Clusters() (all []string) {
	for _, role := range o.Roles {
		all = append(all, role.Cluster)
	}
	for _, binding := range o.Bindings {
		all = append(all, binding.Cluster)
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(name string) bool { return name == "" })
}

// Conflict returns an error if the manifests have two different versions of a Kafka Role or of one
// of its bindings, as those of two environments do.
func (o *Objects) Conflict() error {
	conflict := func(object *Object) error {
		return &Problem{In: object, Err: errors.New("the input has two different versions of it, and only one can be applied; pass the files of one environment")}
	}
	roles := map[roleKey]*Role{}
	for _, role := range o.Roles {
		if role.Context { // the input may be a change to it
			continue
		}
		key := roleKey{role.Kind, role.Namespace, role.Name}
		if other := roles[key]; other != nil && (other.Listed != role.Listed || other.Cluster != role.Cluster || !slices.EqualFunc(other.Rules, role.Rules, sameRule)) {
			return conflict(&role.Object)
		}
		roles[key] = role
	}
	bindings := map[roleKey]*Binding{}
	grants := func(b *Binding) bool { return roles[roleKey{b.RoleKind, b.Namespace, b.Role}] != nil }
	for _, b := range o.Bindings {
		if b.Context {
			continue
		}
		key := roleKey{b.Kind, b.Namespace, b.Name}
		if other := bindings[key]; other != nil && (grants(b) || grants(other)) && (other.Role != b.Role || other.Cluster != b.Cluster ||
			!slices.EqualFunc(other.Subjects, b.Subjects, func(x, y Subject) bool { return x.RoleSubject == y.RoleSubject })) {
			return conflict(&b.Object)
		}
		bindings[key] = b
	}
	return nil
}

func sameRule(a, b Rule) bool {
	return slices.Equal(a.Resources, b.Resources) && slices.Equal(a.Names, b.Names) && slices.Equal(a.Verbs, b.Verbs)
}

// withoutReplaced returns the bindings, except for those of the context that the input has too.
func (o *Objects) withoutReplaced() []*Binding {
	own := map[roleKey]bool{}
	for _, b := range o.Bindings {
		if !b.Context {
			own[roleKey{b.Kind, b.Namespace, b.Name}] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(o.Bindings), func(b *Binding) bool { return b.Context && own[roleKey{b.Kind, b.Namespace, b.Name}] })
}

// WithContext returns a copy in which the objects of the context grant too, unless the input replaces them.
func (o *Objects) WithContext() (all Objects) {
	own := map[roleKey]bool{}
	for _, role := range o.Roles {
		own[roleKey{role.Kind, role.Namespace, role.Name}] = !role.Context || own[roleKey{role.Kind, role.Namespace, role.Name}]
	}
	for _, role := range o.Roles {
		if copied := *role; !role.Context || !own[roleKey{role.Kind, role.Namespace, role.Name}] {
			copied.Context = false
			all.Roles = append(all.Roles, &copied)
		}
	}
	for _, binding := range o.withoutReplaced() {
		copied := *binding
		copied.Context = false
		all.Bindings = append(all.Bindings, &copied)
	}
	return all
}

// AllDelegations returns those of each Kafka cluster that may run in the namespaces.
func (o *Objects) AllDelegations(kafkaNamespaces []string) (all []Delegations) {
	for _, namespace := range kafkaNamespaces {
		own := Objects{Roles: o.Roles, Bindings: slices.DeleteFunc(slices.Clone(o.Bindings), func(b *Binding) bool { return b.Namespace != namespace })}
		for _, name := range append(o.Clusters(), "") {
			all = append(all, own.Resolve(Target{Namespace: namespace, Name: name, Account: func(_, name string) string { return "User:" + name }}).Delegations)
		}
	}
	return all
}
