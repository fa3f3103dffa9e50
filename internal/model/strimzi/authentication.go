package strimzi

import (
	"cmp"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
)

// UsesMeshIdentity reports whether an item of spec.kafka.listeners names the plugin's SSL engine.
func UsesMeshIdentity(listener *document.Node) bool {
	return listener.At("authentication", "listenerConfig", identity.EngineFactoryProperty).Text() == identity.PlugInPackage+"MeshIdentitySslEngineFactory"
}

// AnonymousListeners returns the listeners of a Kafka resource on which a client can be User:ANONYMOUS.
func AnonymousListeners(kafka *document.Node) (open []*document.Node) {
	for _, listener := range kafka.At("spec", "kafka", "listeners").Items() {
		if Authenticates(kafka, listener) != mesh.Yes {
			open = append(open, listener)
		}
	}
	return open
}

// Authenticates reports whether a listener of a Kafka resource authenticates every client. The type custom
// does not by itself: without SASL, its listenerConfig decides, and a third-party class makes that unknown.
func Authenticates(kafka, listener *document.Node) mesh.Answer {
	const builder = "principal.builder.class"
	authentication := listener.Get("authentication")
	config := authentication.Get("listenerConfig")
	hasBuilder := config.Get(builder) != nil || kafka.At("spec", "kafka", "config", builder) != nil
	switch kind := authentication.Get("type").Text(); {
	case kind != "custom" || authentication.Get("sasl").IsTrue():
		return mesh.AnswerOf(kind != "")
	case UsesMeshIdentity(listener) && hasBuilder:
		return mesh.Yes
	case UsesMeshIdentity(listener):
		return mesh.Unknown
	case listener.Get("tls").IsTrue() && strings.EqualFold(config.Get("ssl.client.auth").Text(), "required"):
		return mesh.Yes
	case config.Get(builder) != nil, config.Get(identity.EngineFactoryProperty) != nil:
		return mesh.Unknown
	default:
		return mesh.No
	}
}

// ListenerNames formats listeners for a message, as in "listeners plain, guests".
func ListenerNames(listeners []*document.Node) string {
	names := make([]string, len(listeners))
	for i, listener := range listeners {
		names[i] = listener.Get("name").Text()
	}
	if len(names) == 1 {
		return "listener " + names[0]
	}
	return "listeners " + strings.Join(names, ", ")
}

// Security is the part of Kafka's security config that an authentication block decides.
type Security struct {
	// SASL and Certificate are empty if the block does not determine them.
	SASL, Certificate mesh.Answer
	// Mechanisms are the SASL mechanisms, separated by commas, if they are known.
	Mechanisms string
}

// SecurityOf reads the authentication of a listener or of a client such as KafkaConnect. It may be nil.
func SecurityOf(authentication *document.Node) Security {
	switch kind := authentication.Get("type").Text(); kind {
	case "":
		return Security{SASL: mesh.No, Certificate: mesh.No}
	case "tls":
		return Security{SASL: mesh.No, Certificate: mesh.Yes}
	case "plain", "scram-sha-256", "scram-sha-512":
		return Security{mesh.Yes, mesh.No, strings.ToUpper(kind)}
	case "oauth":
		if authentication.Get("enablePlain").IsTrue() {
			return Security{mesh.Yes, mesh.No, "OAUTHBEARER,PLAIN"}
		}
		return Security{mesh.Yes, mesh.No, "OAUTHBEARER"}
	case "custom":
		mechanisms := cmp.Or(authentication.At("listenerConfig", "sasl.enabled.mechanisms"), authentication.At("config", "sasl.mechanism"))
		return Security{SASL: mesh.AnswerOf(authentication.Get("sasl").IsTrue()), Mechanisms: strings.ToUpper(strings.ReplaceAll(mechanisms.Text(), " ", ""))}
	default:
		return Security{}
	}
}
