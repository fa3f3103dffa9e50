package nodeidentity

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/meshid/proxyheader"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// node is a Kafka pod or pod template, with the outcome of admission.
type node struct {
	// cachedConfig is set by config.
	cachedConfig *broker.Config
	*workload.Workload
	// process is nil if the workload is not recognized as Kafka.
	process  *workload.Process
	admitted bool
	review   *mutators.Review
	request  mutators.IdentityRequest

	// The remaining fields are set by resolve.

	// ports have mesh identity. patched is true if admission is still going to set them up.
	ports   []int
	patched bool
	// causes are the reasons why the node, or one of its listeners, has no identity.
	causes    []mutators.Skip
	noSidecar bool
	// rejectsAll is true if a listener expects the identity header and is certain not to get it.
	rejectsAll bool
	// doubts are the reasons why a listener may not get it.
	doubts []*proxyheader.Obstacle
	// unread is true if a cause is a ConfigMap that could not be read, and unconfigured
	// if there are no identity settings to predict with.
	unread, unconfigured bool
	// injectorMayDiffer is true if the prediction depends on how Istio's injector is configured.
	injectorMayDiffer bool
}

func (c *Checker) newNode(ctx context.Context, w *workload.Workload, admitted bool) *node {
	n := &node{Workload: w, process: KafkaProcess(w), admitted: admitted, review: mutators.NewReview(w, nil, c.Settings, c.Around, w.Object.Namespace)}
	n.review.Complete, n.review.Istio = c.Complete, c.Istio
	n.request = n.review.IdentityRequest(ctx)
	return n
}

// resolve determines which listeners have mesh identity after admission, and why the others do not.
func (c *Checker) resolve(ctx context.Context, n *node, siblings []*workload.Workload) {
	if n.resolveSidecar(ctx, c.Around); n.noSidecar {
		return
	}
	n.ports = slices.DeleteFunc(Ports(n.Pod), func(port int) bool { return n.config().ListenerOn(port).IsPlaintext() })
	if n.request.Enforced && n.process != nil && !n.exported() {
		c.tryMutator(ctx, n, siblings)
	}
	c.resolveHeader(ctx, n)
}

// exported reports whether the node is a pod from a cluster, in a file, that the webhook has already
// given mesh identity. The settings at hand need not be the ones that it used.
func (n *node) exported() bool {
	return !n.admitted && n.Pod == n.Root && n.Pod.At("metadata", "uid") != nil && n.Sidecar.Container != nil && len(n.ports) > 0
}

func (n *node) resolveSidecar(ctx context.Context, around surroundings.Surroundings) {
	membership := n.InMesh(ctx, around)
	if n.admitted && n.Sidecar.Container == nil && membership.Answer != mesh.No {
		membership.Answer, membership.Reason = mesh.No, "Istio did not inject istio-proxy"
	}
	if membership.Answer != mesh.No {
		return
	}
	n.noSidecar, n.causes = true, []mutators.Skip{mutators.OutsideMesh(membership)}
	// An injector can be set up to inject into namespaces that have no label.
	namespace, _ := around.Namespace(ctx, n.Object.Namespace)
	n.injectorMayDiffer = membership.Node == n.Pod && namespace.Labels[mesh.InjectionLabel] == "" && !mesh.InAmbient(n.Pod, namespace.Labels)
}

// tryMutator asks principal-builder, so that its conditions are not repeated here.
func (c *Checker) tryMutator(ctx context.Context, n *node, siblings []*workload.Workload) {
	image, confirmed := c.proxyImage(ctx, n.Workload, siblings)
	// Without settings, assume that every port has a filter, to find the obstacles that no setting would remove.
	if n.unconfigured = c.Settings.Identity.Unconfigured() && c.Istio == ""; n.unconfigured {
		assumed := *c.Settings
		// A sibling that has identity with this proxy shows that the webhook accepts it.
		assumed.Identity.AssumeProxy = assumed.Identity.AssumeProxy || len(siblings) > 0 && siblings[0].Sidecar.Container.Get("image").Text() == image
		for _, listener := range n.config().Listeners() {
			assumed.Identity.Ports = append(assumed.Identity.Ports, listener.Port)
		}
		n.review.Settings = &assumed
	}
	n.review.Complete = c.Complete || c.servicesKnown(ctx, n)
	if n.Sidecar.Container == nil || n.unconfigured {
		n.review.Predict(image)
	}
	ports, causes := n.review.TryIdentity(ctx)
	n.causes = causes
	if n.causedBy(verdict.PrincipalUnknownValue) {
		lookups := &configMapLookups{Surroundings: c.Around}
		c.Recogniser.Recognise(ctx, n.Root, n.Object.Namespace, lookups)
		n.unread = lookups.failed.Load()
	}
	if n.admitted {
		return
	}
	n.ports, n.patched = append(n.ports, ports...), len(ports) > 0 && n.process.Owner == nil
	n.rejectsAll = c.Istio != "" && len(n.ports) > 0 && n.causedBy(verdict.PrincipalProxyVersion)
	// Only the injector knows a pod's revision for certain: tags made by older releases have no Service.
	n.injectorMayDiffer = !confirmed && n.causedBy(verdict.PrincipalProxyVersion) || n.causedBy(proxyheader.FilterIgnored)
}

// servicesKnown reports whether it is a fault that no Service selects the pod. Otherwise the Service
// may be in another file, or about to be created.
func (c *Checker) servicesKnown(ctx context.Context, n *node) bool {
	if n.admitted {
		_, complete := c.Around.Objects(ctx, surroundings.Service, n.Object.Namespace)
		return complete && len(n.ports) == 0 // as the mutating webhook saw it
	}
	_, governing := c.Around.Object(ctx, surroundings.Service, n.Object.Namespace, n.Root.At("spec", "serviceName").Text())
	return governing == surroundings.Found && !n.Creating
}

// configMapLookups records whether a ConfigMap could not be read. One that is absent counts too:
// it may be applied right after the workload.
type configMapLookups struct {
	surroundings.Surroundings
	failed atomic.Bool
}

func (l *configMapLookups) ConfigMap(ctx context.Context, namespace, name string) (surroundings.ConfigMap, surroundings.Knowledge) {
	configMap, known := l.Surroundings.ConfigMap(ctx, namespace, name)
	if known != surroundings.Found {
		l.failed.Store(true)
	}
	return configMap, known
}

func (n *node) causedBy(code verdict.Code) bool {
	return slices.ContainsFunc(n.causes, func(cause mutators.Skip) bool { return cause.Reason == code })
}

// namesPlugin reports whether the node's config depends on the plugin for authentication.
func (n *node) namesPlugin() bool {
	if n.process == nil {
		return false
	}
	listeners := n.config().Listeners()
	if len(listeners) == 0 {
		needed := n.Pod.At("metadata", "annotations", mutators.PlugInNeededAnnotation).Text() == "true"
		return len(Ports(n.Pod)) > 0 || needed && n.wantsIdentity()
	}
	// The counting classes work without a sidecar, but principal-builder only adds the jar to a pod that has one.
	return n.config().HasMeshIdentity() ||
		n.request.Enforced && n.countsClients()
}

// wantsIdentity reports whether identity is requested for the node. A namespace-wide request does
// not cover an operator's controllers, which have no client listener, or workloads that are not Kafka.
func (n *node) wantsIdentity() bool {
	switch {
	case !n.request.Enforced || n.request.Plaintext:
		return false
	case n.process == nil:
		return n.Pod.At("metadata", "annotations", mutators.PrincipalBuilderAnnotation) != nil
	default:
		return n.process.Owner == nil || n.isBroker()
	}
}

// migratesBack reports whether the node is in phase plaintext. An operator's resource carries the
// phase in one group of brokers only, so the others are recognized by what that phase writes into
// the config: no identity listener, and ANONYMOUS may do everything.
func (n *node) migratesBack() bool {
	if n.request.Plaintext || n.request.Moving || n.request.Moved || n.process == nil || n.process.Owner == nil {
		return n.request.Plaintext
	}
	listeners := n.config().Listeners()
	authorizer, _ := n.process.Property(identity.AuthorizerProperty)
	return len(listeners) > 0 && (authorizer.Written() == "" || n.trustsAnonymous() || n.keepsTrustDomain()) &&
		!n.config().HasMeshIdentity()
}

// keepsTrustDomain recognizes a rollback under Strimzi, which gets no anonymous super user. The trust
// domain stays in the config, and a resource that inject never converted has none.
func (n *node) keepsTrustDomain() bool {
	if n.process == nil || operator.ParentOf(n.Pod).Kind != surroundings.StrimziKafka {
		return false
	}
	_, trusts := n.process.Property(identity.TrustDomainsProperty)
	return trusts
}

// authenticatesItself reports whether every listener uses Kafka's own TLS or SASL, so that there is
// none to give mesh identity to.
func (n *node) authenticatesItself() bool {
	listeners := n.config().Listeners()
	if len(listeners) == 0 {
		return false
	}
	return !slices.ContainsFunc(listeners, func(listener broker.Listener) bool {
		return listener.Protocol == "" || listener.IsPlaintext() || listener.MeshIdentity
	})
}

func (n *node) isBroker() bool { return n.process.Role == catalogue.Broker }

// annotationPlace is where the pod requests identity. It is empty if the namespace or the settings do.
func (n *node) annotationPlace() script.Place {
	return script.At(n.Pod.At("metadata", "annotations", mutators.PrincipalBuilderAnnotation))
}
