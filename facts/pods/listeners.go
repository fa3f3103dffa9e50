package pods

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/workload"
)

// listenerFacts describe how the listeners of a broker or controller authenticate clients.
var listenerFacts = []facts.Row{
	facts.Text("clients_known_by", []string{"", "nothing", "password", "certificate", "unknown"},
		"how the listeners of a broker or controller authenticate clients: certificate if any requires one, nothing if all use plaintext or TLS without client certificates",
		(*process).clientsKnownBy, (*process).protocolsPlace),
	facts.Text("nodes_known", []string{"", "yes", "no", "unknown"},
		"whether the inter-broker and controller listeners authenticate their clients: no if any uses plaintext or TLS without client certificates",
		(*process).nodesKnown, (*process).protocolsPlace),
	facts.Text("controllers_known", []string{"", "yes", "no", "unknown"},
		"the same for the controller listener only; empty if the process is not a controller",
		(*process).controllersKnown, (*process).protocolsPlace),
	facts.Text("principal_builder", nil,
		"principal.builder.class, set globally or for one listener; \"unknown\" if Sluice cannot read it, empty for Kafka's built-in builder",
		(*process).principalBuilder, (*process).principalBuilderPlace),
	facts.Text("principal_builder_found", []string{"", "yes", "no", "unknown"},
		"whether that class is in the image or in a jar that the pod adds; empty for the built-in builder",
		func(p *process) any { return p.classFound(p.foundBuilder().class) }, (*process).principalBuilderPlace),
	facts.Text("principal_builder_serde", []string{"", "yes", "no", "unknown"},
		"whether that class implements KafkaPrincipalSerde, which KRaft requires; empty for the built-in builder",
		(*process).principalBuilderSerde, (*process).principalBuilderPlace),
	facts.Boolean("principal_builder_reads_certificate",
		"whether that class is known to read the principal only from a TLS certificate",
		(*process).principalBuilderReadsCertificate, (*process).principalBuilderPlace),
	facts.Boolean("mapping_rules",
		"whether ssl.principal.mapping.rules has a value other than DEFAULT",
		(*process).mappingRules, (*process).mappingRulesPlace),
	facts.Boolean("key_store_from_mesh",
		"whether a listener's keystore is in a directory where the Istio agent writes its certificates",
		func(p *process) any { return p.keyStoreFromMeshProperty() != "" }, (*process).keyStorePlace),
	facts.Boolean("listener_offered",
		"whether a hostPort or Service exposes a listener outside the cluster that has no authentication other than mesh identity",
		func(p *process) any { return p.exposedListener().listener != "" }, (*process).openListenerPlace),
	facts.Text("open_listener", nil,
		"the name of that listener; empty if none is known",
		func(p *process) any { return p.exposedListener().listener }, (*process).openListenerPlace),
	facts.Text("open_listener_way", nil,
		"how it is exposed, such as \"Service kafka-external of type NodePort\"",
		func(p *process) any { return p.exposedListener().way }, (*process).openListenerPlace),
	facts.Boolean("open_listener_refuses",
		"whether external clients are rejected there, because the port requires mesh mTLS or the listener uses mesh identity",
		func(p *process) any { return p.exposedListener().refuses }, (*process).openListenerPlace),
}

const keyStoreProperty = "ssl.keystore.location"

const mappingRulesProperty = "ssl.principal.mapping.rules"

// knownListeners returns the listeners of a broker or controller, or nil unless all of them are known.
func (p *process) knownListeners() []broker.Listener {
	if !p.Role.ServesKafka() || !p.brokerConfig().ListenersKnown() {
		return nil
	}
	return p.brokerConfig().Listeners()
}

// mayBeBanzaiFork reports whether the image may be Banzai Cloud's Kafka fork, whose plaintext
// listeners read an identity that the proxy prepends.
func (p *process) mayBeBanzaiFork() bool { return p.Distribution.Name == "koperator-kafka" && !p.KRaft }

func (p *process) protocolsPlace() facts.Place {
	return p.settingPlace(broker.ProtocolMapProperty, broker.ListenersProperty)
}

// setsForListeners reports whether the config may contain per-listener properties.
func (p *process) setsForListeners() bool {
	if !p.cache.hasPerListener {
		p.cache.perListener, p.cache.hasPerListener = p.SetsForListeners(), true
	}
	return p.cache.perListener
}

// ownListeners returns the listeners that may have per-listener properties.
func (p *process) ownListeners() []broker.Listener {
	if !p.Role.ServesKafka() || !p.setsForListeners() {
		return nil
	}
	return p.listeners()
}

func (p *process) mappingRules() any {
	text := p.textOf(mappingRulesProperty)
	return p.Role.ServesKafka() && text != "" && text != string(mesh.Unknown) && !strings.EqualFold(text, "DEFAULT")
}

func (p *process) mappingRulesPlace() facts.Place { return p.settingPlace(mappingRulesProperty) }

// meshCertificates are the directories to which the Istio agent writes its certificates, by default
// or through annotations.
var meshCertificates = []string{"/etc/certs", "/etc/istio", "/etc/istio-certs", "/etc/istio-output-certs", "/var/run/secrets/istio", "/var/run/secrets/workload-spiffe-credentials"}

// keyStoreFromMeshProperty returns the property whose keystore is in one of meshCertificates, or
// "".
func (p *process) keyStoreFromMeshProperty() string {
	properties := []string{keyStoreProperty}
	for _, listener := range p.ownListeners() {
		properties = append(properties, workload.ListenerProperty(listener.Name, keyStoreProperty))
	}
	for _, property := range properties {
		file := p.textOf(property)
		if slices.ContainsFunc(meshCertificates, func(directory string) bool { return strings.HasPrefix(file, directory+"/") }) {
			return property
		}
	}
	return ""
}

func (p *process) keyStorePlace() facts.Place { return p.settingPlace(p.keyStoreFromMeshProperty()) }
