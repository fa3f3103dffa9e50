package mutators

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// koperatorIdentity is the dialect of a KafkaCluster of Koperator's. The operator writes the protocols of listeners by
// their types, and puts what it writes over readOnlyConfig, in which everything else stays.
//
// Sources: configmap.go, configs.go and kafka.go in pkg/resources/kafka of adobe/koperator.
type koperatorIdentity struct {
	*resourcePart
	now         phase
	trustDomain string
}

// koperatorOwn are the fields of a listener by which nodes, Cruise Control or the operator itself use it.
var koperatorOwn = []string{"usedForInnerBrokerCommunication", "usedForControllerCommunication", "usedForKafkaAdminCommunication"}

func (k koperatorIdentity) listeners() (all []describedListener) {
	config, fixed := k.root.At("spec", "listenersConfig"), k.fixed()
	for _, side := range []string{"internalListeners", "externalListeners"} {
		for _, node := range config.Get(side).Items() {
			port, ok := node.Get("containerPort").Int()
			if !ok || slices.ContainsFunc(koperatorOwn, func(field string) bool { return node.Get(field).IsTrue() }) {
				continue
			}
			listener := describedListener{node: node, name: node.Get("name").Text(), port: int(port), plain: node.Get("type").Text() == "plaintext", fixed: fixed}
			engine, _, _ := k.setting(workload.ListenerProperty(listener.name, engineFactoryProperty))
			listener.takes = engine == engineFactoryClass && node.Get("type").Text() == "ssl"
			switch {
			case side == "externalListeners":
				listener.hindered = &hindrance{verdict.PrincipalOutside, script.At(node), "clients from outside of the mesh have no identity"}
			case config.Get("sslSecrets") == nil && node.At("serverSSLCertSecret", "name").Text() == "":
				listener.hindered = &hindrance{verdict.PrincipalNoRoute, script.At(node),
					"Koperator starts no broker with a listener of the type ssl that has no certificate, although this one would not read it; " +
						"add sslSecrets: {tlsSecretName: " + k.root.At("metadata", "name").Text() + "-ca, create: true} to spec.listenersConfig"}
			default:
				listener.hindered = k.ownUsers()
			}
			all = append(all, listener)
		}
	}
	return all
}

// fixed says why no listener can change its protocol. For a broker with dynamic settings the operator keeps the
// protocols in Kafka, too, where they count more than the broker's file, and cannot be changed.
func (k koperatorIdentity) fixed() *hindrance {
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
			return &hindrance{verdict.PrincipalNoRoute, script.At(dynamic), "beside the settings in " + dynamic.Path(k.root) +
				" Koperator keeps the protocols of listeners in Kafka, which lets nobody change them; add a new listener that has the identity from the beginning"}
		}
	}
	return nil
}

// ownUsers says that a broker has super users of its own, which take the place of those that a phase needs.
func (k koperatorIdentity) ownUsers() *hindrance {
	for _, broker := range k.root.At("spec", "brokers").Items() {
		own := broker.Get("readOnlyConfig")
		if _, set := operators.Properties(own)["super.users"]; set && k.now != phaseNone {
			return &hindrance{verdict.PrincipalNoRoute, script.At(own), own.Path(k.root) + " has super.users of its own; move them to spec.readOnlyConfig"}
		}
	}
	return nil
}

func (k koperatorIdentity) take(listener describedListener) {
	k.editor.Set(listener.node, "type", document.NewString("ssl"))
	k.set(workload.ListenerProperty(listener.name, engineFactoryProperty), engineFactoryClass)
	k.set(workload.ListenerProperty(listener.name, principalBuilderProperty), principalBuilderClass)
}

func (k koperatorIdentity) giveBack(listener describedListener) {
	k.editor.Set(listener.node, "type", document.NewString("plaintext"))
	k.set(workload.ListenerProperty(listener.name, engineFactoryProperty), "")
	k.set(workload.ListenerProperty(listener.name, principalBuilderProperty), "")
}

func (koperatorIdentity) closed() string {
	return "nodes and Koperator itself need theirs, and TLS and SASL know their clients already; add one such as {name: mesh, type: plaintext, containerPort: 9092} to spec.listenersConfig.internalListeners"
}

// complete leaves out what Strimzi needs: the operator replaces a broker that has ended, and deletes no ACLs but
// those of its own users.
func (k koperatorIdentity) complete(review *Review) { trust(review, k, k.trustDomain) }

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

// superUsers makes ANONYMOUS a super user until phase moved, because the nodes may talk to each other in plaintext.
func (k koperatorIdentity) superUsers(review *Review) {
	written, near, path := k.setting("super.users")
	authorizer, _, _ := k.setting(identity.AuthorizerProperty)
	users := principals(written)
	write := func(users []string) func(*document.Editor) {
		return func(*document.Editor) { k.set("super.users", strings.Join(users, ";")) }
	}
	switch {
	case k.now == phaseNone || authorizer == "" || slices.Contains(users, anonymous) == (k.now != phaseMoved):
	case k.now != phaseMoved:
		review.widening = describeWidening(k.openListeners(review))
		review.change(verdict.PrincipalAnonymous, near, path, review.widening, write(append(users, anonymous)))
	case slices.ContainsFunc(k.allListeners(), func(listener *document.Node) bool { return listener.Get("type").Text() == "plaintext" }):
		review.skip(verdict.PrincipalAnonymousStays, near, "left "+anonymous+" among the super users: the resource still has a listener on which everybody is ANONYMOUS")
	default:
		review.change(verdict.PrincipalAnonymous, near, path, anonymous+" is no longer a super user",
			write(slices.DeleteFunc(users, func(user string) bool { return user == anonymous })))
	}
}

func (k koperatorIdentity) allListeners() []*document.Node {
	config := k.root.At("spec", "listenersConfig")
	return slices.Concat(config.Get("internalListeners").Items(), config.Get("externalListeners").Items())
}

// openListeners includes those with mesh identity, which admit ANONYMOUS on the brokers that run in
// plaintext during the phase. Koperator requires client certificates unless sslClientAuth says otherwise.
func (k koperatorIdentity) openListeners(review *Review) (open []openListener) {
	clients := k.listeners()
	for _, node := range k.allListeners() {
		converts := slices.ContainsFunc(clients, func(listener describedListener) bool {
			return listener.node == node && (listener.takes || convertible(listener) && listener.fixed == nil && slices.Contains(review.Settings.Identity.Ports, listener.port))
		})
		kind, clientAuth := node.Get("type").Text(), node.Get("sslClientAuth").Text()
		if converts || kind == "plaintext" || kind == "ssl" && (clientAuth == "none" || clientAuth == "requested") {
			open = append(open, openListener{name: node.Get("name").Text(), external: node.Parent().Key == "externalListeners", stays: !converts})
		}
	}
	return open
}
