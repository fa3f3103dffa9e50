package mutators

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// strimziIdentity is the dialect of a Kafka resource of Strimzi's.
type strimziIdentity struct{ *resourcePart }

func (s strimziIdentity) listeners() (all []describedListener) {
	for _, node := range s.root.At("spec", "kafka", "listeners").Items() {
		port, ok := node.Get("port").Int()
		if !ok {
			continue
		}
		listener := describedListener{
			node: node, name: node.Get("name").Text(), port: int(port),
			takes: describesEngine(node), plain: !asksFor(node) && !node.Get("tls").IsTrue(),
		}
		if kind := node.Get("type").Text(); kind != "internal" && kind != "cluster-ip" {
			listener.hindered = &hindrance{verdict.PrincipalOutside, script.At(node.Get("type")), "clients from outside of the mesh have no identity; its type is " + kind}
		}
		all = append(all, listener)
	}
	return all
}

// asksFor reports whether a listener has an authentication. Without one everybody is ANONYMOUS there.
func asksFor(listener *document.Node) bool { return listener.At("authentication", "type").Text() != "" }

func describesEngine(listener *document.Node) bool {
	return listener.At("authentication", "listenerConfig", engineFactoryProperty).Text() == engineFactoryClass
}

func (s strimziIdentity) take(listener describedListener) {
	s.editor.Set(listener.node, "tls", document.NewBool(true)) // which makes its protocol SSL; the engine speaks no TLS
	s.editor.Set(listener.node, "authentication", mapping("type", "custom", "sasl", document.NewBool(false), "listenerConfig", mapping(
		engineFactoryProperty, engineFactoryClass, principalBuilderProperty, principalBuilderClass)))
}

func (s strimziIdentity) giveBack(listener describedListener) {
	s.editor.Set(listener.node, "tls", document.NewBool(false))
	s.editor.Remove(listener.node.Get("authentication"))
}

func (strimziIdentity) closed() string {
	return "TLS and authentication know their clients already; add one such as {name: mesh, port: 9092, type: internal, tls: false} to spec.kafka.listeners"
}

func (s strimziIdentity) complete(review *Review, trustDomain string) {
	s.ask(review)
	trust(review, s, trustDomain)
	s.keepACLs(review, trustDomain)
}

func (s strimziIdentity) setting(name string) (value string, near *document.Node, path string) {
	return s.Node.At("config", name).Text(), s.nearest([]string{"config", name}), s.Node.PathBelow(s.root, "config", name)
}

func (s strimziIdentity) set(name, value string) {
	s.resourcePart.set([]string{"config"}, name, document.NewString(value))
}

// superUsers are spelled without "User:", which the operator puts in front of each.
func (s strimziIdentity) superUsers() (users, anonym *document.Node) {
	users = s.Node.At("authorization", "superUsers")
	for _, user := range users.Items() {
		if "User:"+user.Text() == anonymous {
			anonym = user
		}
	}
	return users, anonym
}

func (s strimziIdentity) anonymous() (is, decided bool, near *document.Node, path string) {
	field := []string{"authorization", "superUsers"}
	_, anonym := s.superUsers()
	if near = anonym; near == nil {
		near = s.nearest(field)
	}
	return anonym != nil, s.Node.Get("authorization") != nil, near, s.Node.PathBelow(s.root, field...)
}

func (s strimziIdentity) setAnonymous(is bool) {
	users, anonym := s.superUsers()
	name := document.NewString(strings.TrimPrefix(anonymous, "User:"))
	switch {
	case !is:
		s.editor.Remove(anonym)
	case users != nil && users.Kind == document.Sequence:
		s.editor.Append(users, name)
	default:
		s.resourcePart.set([]string{"authorization"}, "superUsers", document.NewSequence(name))
	}
}

func (s strimziIdentity) open() bool {
	return slices.ContainsFunc(s.root.At("spec", "kafka", "listeners").Items(), func(listener *document.Node) bool { return !asksFor(listener) })
}

// pool has the brokers of a pool ask whose cluster has listeners for the mesh, as far as that can be seen.
func (s strimziIdentity) pool(ctx context.Context, review *Review) {
	cluster, known := review.Surroundings.Object(ctx, surroundings.StrimziKafka, review.Namespace, s.root.At("metadata", "labels", "strimzi.io/cluster").Text())
	if known != surroundings.Found || slices.ContainsFunc(cluster.Root.At("spec", "kafka", "listeners").Items(), func(listener *document.Node) bool {
		return describesEngine(listener) || !asksFor(listener) && !listener.Get("tls").IsTrue()
	}) {
		s.ask(review)
	}
}

// ask has the pods ask for the identity by themselves. So none is created while no server answers, without
// the plug-in: it would not start, and the operator leaves such a pod as it is.
func (s strimziIdentity) ask(review *Review) {
	annotations := s.Node.At(s.Annotations...)
	if annotations.Get(PrincipalBuilderAnnotation).Text() == string(settings.Enforce) && annotations.Get(PlugInNeededAnnotation).Text() == "true" {
		return
	}
	review.change(verdict.PrincipalListener, s.nearest(s.Annotations), s.Node.PathBelow(s.root, slices.Concat(s.Annotations, []string{PrincipalBuilderAnnotation})...),
		"the brokers now ask for the plug-in when they are created", func(*document.Editor) {
			s.resourcePart.set(s.Annotations, PrincipalBuilderAnnotation, document.NewString(string(settings.Enforce)))
			s.resourcePart.set(s.Annotations, PlugInNeededAnnotation, document.NewString("true"))
		})
}

// allIDs is the pattern of all service accounts.
const allIDs = "spiffe://.*"

// keepACLs keeps the User Operator from deleting the ACLs of service accounts.
func (s strimziIdentity) keepACLs(review *Review, trustDomain string) {
	container := []string{"template", "userOperatorContainer"}
	operator, authorization := s.root.At("spec", "entityOperator"), s.Node.Get("authorization")
	if operator.Get("userOperator") == nil || authorization.Get("type").Text() != "simple" && !authorization.Get("supportsAdminApi").IsTrue() {
		return // it looks after no ACLs
	}
	env := operator.At(container...).Get("env")
	entry := named(env, operators.IgnoredUsersVariable)
	value := entry.Get("value")
	sample := identity.ID{TrustDomain: trustDomain, Namespace: "a", Account: "a"}
	pattern, err := regexp.Compile("^(?:" + value.Text() + ")$")
	if entry.Get("valueFrom") != nil || err != nil || pattern.MatchString(sample.String()) {
		return
	}
	near := operator
	if entry != nil {
		near = entry
	}
	review.change(verdict.PrincipalACLsKept, near, operator.PathBelow(s.root, append(slices.Clone(container), "env")...), "the User Operator now leaves the ACLs of service accounts alone", func(*document.Editor) {
		fresh := mapping("name", operators.IgnoredUsersVariable, "value", allIDs)
		switch {
		case value.Text() != "":
			s.editor.Replace(value, document.NewString(value.Text()+"|"+allIDs))
		case entry != nil:
			s.editor.Set(entry, "value", document.NewString(allIDs))
		case env != nil && env.Kind == document.Sequence:
			s.editor.Append(env, fresh)
		default:
			s.setBelow(operator, container, "env", document.NewSequence(fresh))
		}
	})
}
