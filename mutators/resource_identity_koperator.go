package mutators

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/koperator"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// koperatorIdentity is the identityAdapter for a Koperator KafkaCluster. Koperator derives listener
// protocols from the listener types and merges its generated properties over readOnlyConfig,
// keeping all others.
//
// Sources: configmap.go, configs.go and kafka.go in pkg/resources/kafka of adobe/koperator.
type koperatorIdentity struct {
	*resourcePart
	now         phase
	trustDomain string
}

func (k koperatorIdentity) listeners() (all []resourceListener) {
	config, fixed := k.root.At("spec", "listenersConfig"), k.immutableProtocols()
	for _, l := range slices.DeleteFunc(koperator.Listeners(k.root), koperator.Listener.Internal) {
		node := l.Node
		listener := resourceListener{node: node, name: l.Name, port: l.Port, plain: node.Get("type").Text() == "plaintext", immutable: fixed}
		engine, _, _ := k.setting(workload.ListenerProperty(listener.name, identity.EngineFactoryProperty))
		listener.usesIdentity = engine == broker.MeshEngineFactory && node.Get("type").Text() == "ssl"
		switch {
		case l.External:
			listener.ineligible = &blocker{verdict.PrincipalOutside, script.At(node), "clients outside the mesh have no mesh identity"}
		case config.Get("sslSecrets") == nil && node.At("serverSSLCertSecret", "name").Text() == "":
			listener.ineligible = &blocker{verdict.PrincipalNoRoute, script.At(node),
				"Koperator does not start a broker with an ssl listener that has no certificate, even though mesh identity does not use it; " +
					"add sslSecrets: {tlsSecretName: " + k.root.At("metadata", "name").Text() + "-ca, create: true} to spec.listenersConfig"}
		default:
			listener.ineligible = k.perBrokerSuperUsers()
		}
		all = append(all, listener)
	}
	return all
}

// immutableProtocols returns why no listener can change its protocol, or nil. For a broker with
// dynamic config, Koperator also stores the protocol map in Kafka, where it overrides the broker's
// file and cannot be changed.
func (k koperatorIdentity) immutableProtocols() *blocker {
	spec := k.root.Get("spec")
	var settings []*document.Node
	for _, group := range spec.Get("brokerConfigGroups").Entries() {
		settings = append(settings, group.Get("config"))
	}
	for _, broker := range spec.Get("brokers").Items() {
		settings = append(settings, broker.At("brokerConfig", "config"))
	}
	for _, dynamic := range settings {
		if len(operators.Properties(dynamic)) > 0 {
			return &blocker{verdict.PrincipalNoRoute, script.At(dynamic), "because of the dynamic config in " + dynamic.Path(k.root) +
				", Koperator stores the listener protocols in Kafka, which does not allow changing them; add a new listener that uses mesh identity from the start"}
		}
	}
	return nil
}

// perBrokerSuperUsers returns a blocker if a broker has its own super.users, which would override
// those that a phase needs.
func (k koperatorIdentity) perBrokerSuperUsers() *blocker {
	for _, broker := range k.root.At("spec", "brokers").Items() {
		own := broker.Get("readOnlyConfig")
		if _, set := operators.Properties(own)["super.users"]; set && k.now != phaseNone {
			return &blocker{verdict.PrincipalNoRoute, script.At(own), own.Path(k.root) + " sets its own super.users; move them to spec.readOnlyConfig"}
		}
	}
	return nil
}

func (k koperatorIdentity) convert(listener resourceListener) {
	k.editor.Set(listener.node, "type", document.NewString("ssl"))
	k.set(workload.ListenerProperty(listener.name, identity.EngineFactoryProperty), broker.MeshEngineFactory)
	k.set(workload.ListenerProperty(listener.name, broker.PrincipalBuilderProperty), broker.MeshPrincipalBuilder)
}

func (k koperatorIdentity) revert(listener resourceListener) {
	k.editor.Set(listener.node, "type", document.NewString("plaintext"))
	k.set(workload.ListenerProperty(listener.name, identity.EngineFactoryProperty), "")
	k.set(workload.ListenerProperty(listener.name, broker.PrincipalBuilderProperty), "")
}

func (koperatorIdentity) noListenerHint() string {
	return "the nodes and Koperator need their own listeners, and TLS and SASL listeners already authenticate their clients; add a listener such as {name: mesh, type: plaintext, containerPort: 9092} to spec.listenersConfig.internalListeners"
}

// complete only sets the trust domain. Unlike Strimzi, Koperator replaces a broker that has exited,
// and deletes only the ACLs of its own users.
func (k koperatorIdentity) complete(review *Review) { addTrustDomain(review, k, k.trustDomain) }

func (koperatorIdentity) prepare(*Review) {}

func (koperatorIdentity) consequence() string { return "" }

func (k koperatorIdentity) setting(name string) (value string, near *document.Node, path string) {
	spec := k.root.Get("spec")
	written := spec.Get("readOnlyConfig")
	if near = written; near == nil {
		near = spec
	}
	return operators.Properties(written)[name].Value, near, spec.PathBelow(k.root, "readOnlyConfig")
}

func (k koperatorIdentity) set(name, value string) {
	spec := k.root.Get("spec")
	k.editor.Set(spec, "readOnlyConfig", document.NewString(workload.WithProperty(spec.Get("readOnlyConfig").Text(), name, value)))
}

func (k koperatorIdentity) setAuthorizer(class string) { k.set(identity.AuthorizerProperty, class) }

// superUsers makes ANONYMOUS a super user until phase moved, because the nodes may talk to each other in plaintext.
func (k koperatorIdentity) superUsers(review *Review) {
	written, near, path := k.setting("super.users")
	authorizer, _, _ := k.setting(identity.AuthorizerProperty)
	users := broker.SuperUsers(written)
	write := func(users []string) func(*document.Editor) {
		return func(*document.Editor) { k.set("super.users", strings.Join(users, ";")) }
	}
	switch {
	case k.now == phaseNone || authorizer == "" || slices.Contains(users, anonymous) == (k.now != phaseMoved):
	case k.now != phaseMoved:
		review.widening = describeWidening(k.openListeners(review))
		review.change(verdict.PrincipalAnonymous, near, path, review.widening, write(append(users, anonymous)))
	case slices.ContainsFunc(k.allListeners(), func(listener *document.Node) bool { return listener.Get("type").Text() == "plaintext" }):
		review.skip(verdict.PrincipalAnonymousStays, near, "kept "+anonymous+" in super.users: the resource still has a plaintext listener, where every client is ANONYMOUS")
	default:
		review.change(verdict.PrincipalAnonymous, near, path, anonymous+" is no longer a super user",
			write(slices.DeleteFunc(users, func(user string) bool { return user == anonymous })))
	}
}

func (k koperatorIdentity) allListeners() (all []*document.Node) {
	for _, l := range koperator.Listeners(k.root) {
		all = append(all, l.Node)
	}
	return all
}

// openListeners includes mesh identity listeners, which admit ANONYMOUS on the brokers that still
// run in plaintext during the phase. Koperator requires client certificates unless sslClientAuth
// overrides that.
func (k koperatorIdentity) openListeners(review *Review) (open []openListener) {
	clients := k.listeners()
	for _, node := range k.allListeners() {
		converts := slices.ContainsFunc(clients, func(listener resourceListener) bool {
			return listener.node == node && (listener.usesIdentity || convertible(listener) && listener.immutable == nil && slices.Contains(review.Settings.Identity.Ports, listener.port))
		})
		kind, clientAuth := node.Get("type").Text(), node.Get("sslClientAuth").Text()
		if converts || kind == "plaintext" || kind == "ssl" && (clientAuth == "none" || clientAuth == "requested") {
			open = append(open, openListener{name: node.Get("name").Text(), external: node.Parent().Key == "externalListeners", stays: !converts})
		}
	}
	return open
}
