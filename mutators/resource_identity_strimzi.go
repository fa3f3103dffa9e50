package mutators

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

// strimziIdentity is the identityAdapter for a Strimzi Kafka resource. Its nodes and operators
// authenticate with certificates, so no phase needs ANONYMOUS as a super user.
type strimziIdentity struct {
	*resourcePart
	now         phase
	trustDomain string
	version     strimzi.Version
	ignored     strimzi.IgnoredUsers
	// onlyNew is true if the listeners to convert do not run yet, so that no client needs ACLs during the restarts.
	onlyNew bool
}

func newStrimziIdentity(ctx context.Context, review *Review, part *resourcePart, now phase) *strimziIdentity {
	s := &strimziIdentity{
		resourcePart: part, now: now, trustDomain: review.trustDomain(ctx),
		version: strimzi.InferVersion(ctx, part.root, review.Namespace, review.Surroundings),
		ignored: strimzi.ReadIgnoredUsers(ctx, part.root, review.Namespace, review.Surroundings),
	}
	s.onlyNew = s.convertsOnlyNew(ctx, review)
	return s
}

func (s *strimziIdentity) listeners() (all []resourceListener) {
	unsupported, premature := s.warnIfMoved(s.unsupported()), s.warnIfMoved(s.unprotectedACLs())
	for _, node := range s.root.At("spec", "kafka", "listeners").Items() {
		port, ok := node.Get("port").Int()
		if !ok {
			continue
		}
		listener := resourceListener{
			node: node, name: node.Get("name").Text(), port: int(port),
			usesIdentity: strimzi.UsesMeshIdentity(node), plain: node.At("authentication", "type").Text() == "" && !node.Get("tls").IsTrue(),
			ineligible: unsupported, premature: premature,
		}
		if kind := node.Get("type").Text(); kind != "internal" && kind != "cluster-ip" {
			listener.ineligible = &blocker{verdict.PrincipalOutside, script.At(node.Get("type")), "clients outside the mesh have no mesh identity, and the listener's type is " + kind}
		}
		all = append(all, listener)
	}
	return all
}

// warnIfMoved adds that the webhook denies brokers that request mesh identity in phase moved and have none.
func (s *strimziIdentity) warnIfMoved(found *blocker) *blocker {
	if found != nil && s.now == phaseMoved {
		found.message = strings.TrimSuffix(found.message, ".") + ". Do not apply phase moved yet: the webhook may deny brokers without mesh identity"
	}
	return found
}

// convertible reports whether the resource itself lets a listener be converted, now or after the first step.
func convertible(listener resourceListener) bool { return listener.plain && listener.ineligible == nil }

func (s *strimziIdentity) convert(listener resourceListener) {
	s.editor.Set(listener.node, "tls", document.NewBool(true)) // sets the protocol to SSL; the plugin's engine does not use TLS
	s.editor.Set(listener.node, "authentication", mapping("type", "custom", "sasl", document.NewBool(false), "listenerConfig", mapping(
		identity.EngineFactoryProperty, broker.MeshEngineFactory, broker.PrincipalBuilderProperty, broker.MeshPrincipalBuilder)))
}

func (s *strimziIdentity) revert(listener resourceListener) {
	s.editor.Set(listener.node, "tls", document.NewBool(false))
	s.editor.Remove(listener.node.Get("authentication"))
}

func (s *strimziIdentity) consequence() string {
	switch {
	case s.Node.Get("authorization") == nil:
		return ""
	case s.now != phasePlaintext && s.anonymousSuperUser() != nil:
		return "; its clients are no longer the super user ANONYMOUS, and need ACLs of their own"
	case s.now != phasePlaintext:
		return "; ACLs for " + anonymous + ", including Deny, no longer apply to its clients"
	case s.anonymousSuperUser() != nil:
		return "; its clients are " + anonymous + " again, which is in superUsers, so they may do everything"
	default:
		return "; its clients are " + anonymous + " again, and have only the permissions of that user"
	}
}

func (*strimziIdentity) noListenerHint() string {
	return "listeners with TLS or authentication already identify their clients; add a listener such as {name: mesh, port: 9092, type: internal, tls: false} to spec.kafka.listeners"
}

// prepare is the first step of a migration.
func (s *strimziIdentity) prepare(review *Review) {
	if found := s.unsupported(); found != nil {
		review.skipAt(found.why, found.near, "the cluster cannot migrate to mesh identity: "+found.message)
		return
	}
	s.keepACLs(review)
}

func (s *strimziIdentity) complete(review *Review) {
	found := s.unsupported()
	if found != nil {
		review.skipAt(found.why, found.near, "a listener already uses mesh identity, but "+found.message)
	}
	if s.version.Engine.Answer == mesh.No {
		return
	}
	s.requestPlugin(review)
	addTrustDomain(review, s, s.trustDomain)
	// With the pattern written here, a second run would convert the listeners that wait for it.
	if found == nil && (s.unprotectedACLs() == nil || !slices.ContainsFunc(s.listeners(), convertible)) {
		s.keepACLs(review)
	}
}

func (s *strimziIdentity) setting(name string) (value string, near *document.Node, path string) {
	if name == identity.AuthorizerProperty {
		return s.Node.At("authorization", "authorizerClass").Text(), s.nearest([]string{"authorization"}), s.Node.PathBelow(s.root, "authorization")
	}
	return s.Node.At("config", name).Text(), s.nearest([]string{"config", name}), s.Node.PathBelow(s.root, "config", name)
}

func (s *strimziIdentity) set(name, value string) {
	s.resourcePart.set([]string{"config"}, name, document.NewString(value))
}

// setAuthorizer keeps the super users. Type simple implies supportsAdminApi, without which the User
// Operator would stop applying ACLs.
func (s *strimziIdentity) setAuthorizer(class string) {
	authorization := s.Node.Get("authorization")
	if authorization.Get("type").Text() == "simple" {
		s.editor.Set(authorization, "type", document.NewString("custom"))
		s.editor.Set(authorization, "supportsAdminApi", document.NewBool(true))
	}
	s.editor.Set(authorization, "authorizerClass", document.NewString(class))
}

// anonymousSuperUser returns the entry in superUsers, where Strimzi adds the prefix "User:" itself.
func (s *strimziIdentity) anonymousSuperUser() *document.Node {
	for _, user := range s.Node.At("authorization", "superUsers").Items() {
		if "User:"+user.Text() == anonymous {
			return user
		}
	}
	return nil
}

// superUsers only ever removes ANONYMOUS, and only if no client can depend on it.
func (s *strimziIdentity) superUsers(review *Review) {
	entry := s.anonymousSuperUser()
	if entry == nil || s.now != phaseMoved {
		return
	}
	if open := strimzi.AnonymousListeners(s.root); len(open) > 0 {
		review.skip(verdict.PrincipalAnonymousStays, entry, fmt.Sprintf(
			"kept ANONYMOUS in superUsers: unauthenticated clients of %s have full access and may depend on it. Strimzi "+
				"does not need the entry; give these clients authentication or ACLs, then remove it", strimzi.ListenerNames(open)))
		return
	}
	review.change(verdict.PrincipalAnonymous, entry, s.Node.PathBelow(s.root, "authorization", "superUsers"), anonymous+" is no longer a super user", func(e *document.Editor) {
		for ; entry != nil; entry = s.anonymousSuperUser() {
			e.Remove(entry)
		}
	})
}

// annotatePool makes the pods of a node pool request the plugin if its cluster has, or gets, a
// listener with mesh identity. If the cluster is not visible, only the version can rule that out.
func (p *resourcePart) annotatePool(ctx context.Context, review *Review) {
	part := p.clusterOfPool(ctx, review)
	if part == nil {
		if why := engineUnsupported(strimzi.InferVersion(ctx, p.root, review.Namespace, review.Surroundings).Engine); why != nil {
			review.skip(why.why, p.Node, "plugin not added to the pool's pods: its Kafka resource was not found, and "+why.message)
			return
		}
		p.requestPlugin(review)
		return
	}
	clusterReview := part.review(review.Settings, review.Surroundings, review.Namespace)
	cluster := newStrimziIdentity(ctx, clusterReview, part, phaseOf(ctx, clusterReview))
	needed := cluster.now != phasePlaintext && cluster.version.Engine.Answer != mesh.No && slices.ContainsFunc(cluster.listeners(), func(listener resourceListener) bool {
		return listener.usesIdentity || convertible(listener) && listener.premature == nil
	})
	if needed {
		p.requestPlugin(review)
	} else if why := cluster.unsupported(); why != nil {
		review.skip(why.why, p.Node, "plugin not added to the pool's pods: "+why.message)
	}
}

// requestPlugin annotates the pods to request mesh identity, so that none is created without the
// plugin while the webhook is unavailable. Such a pod would not start, and Strimzi would not
// replace it.
func (p *resourcePart) requestPlugin(review *Review) {
	annotations := p.Node.At(p.Annotations...)
	if annotations.Get(PrincipalBuilderAnnotation).Text() == string(settings.Enforce) && annotations.Get(PlugInNeededAnnotation).Text() == "true" {
		return
	}
	review.change(verdict.PrincipalListener, p.nearest(p.Annotations), p.Node.PathBelow(p.root, slices.Concat(p.Annotations, []string{PrincipalBuilderAnnotation})...),
		"broker pods now request the plugin when they are created", func(*document.Editor) {
			p.set(p.Annotations, PrincipalBuilderAnnotation, document.NewString(string(settings.Enforce)))
			p.set(p.Annotations, PlugInNeededAnnotation, document.NewString("true"))
		})
}
