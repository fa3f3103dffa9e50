package strimzi

import (
	"cmp"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/workload"
)

// UsesMeshIdentity reports whether an item of spec.kafka.listeners names the plugin's SSL engine.
func UsesMeshIdentity(listener *document.Node) bool {
	return listener.At("authentication", "listenerConfig", identity.EngineFactoryProperty).Text() == broker.MeshEngineFactory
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

// ReadListener returns the Kafka listener that Strimzi generates for an item of spec.kafka.listeners. It
// has the name that the resource gives it.
func ReadListener(kafka, listener *document.Node) broker.Listener {
	authentication := listener.Get("authentication")
	security := SecurityOf(authentication)
	port, _ := listener.Get("port").Int()
	l := broker.Listener{
		Listener:     workload.Listener{Name: listener.Get("name").Text(), Port: int(port)},
		Certain:      security.SASL != "",
		MeshIdentity: UsesMeshIdentity(listener),
		Certificate:  cmp.Or(security.Certificate, mesh.Unknown),
		Mechanisms:   security.Mechanisms,
	}
	tls := listener.Get("tls").IsTrue() || security.Certificate == mesh.Yes
	if l.Certain {
		l.Protocol = broker.ProtocolOf(tls, security.SASL == mesh.Yes)
	}
	switch config := authentication.Get("listenerConfig"); authentication.Get("type").Text() {
	case "oauth":
		l.Builder.Text = broker.StrimziOAuthBuilder
		l.ReadStrimziOAuth(jaasOptions(authentication), script.At(authentication.Get("type")))
	case "custom":
		class := cmp.Or(config.Get(broker.PrincipalBuilderProperty), kafka.At("spec", "kafka", "config", broker.PrincipalBuilderProperty))
		l.Builder = broker.CustomBuilder(broker.Value{Text: class.Text()})
		l.ReadOAuth(broker.ListenerProperties{Own: valuesIn(config), Shared: valuesIn(kafka.At("spec", "kafka", "config"))})
		switch {
		case l.MeshIdentity:
			l.Certificate = mesh.Yes
		case !tls:
			l.Certificate = mesh.No
		case config.Get(identity.EngineFactoryProperty) == nil:
			l.Certificate = broker.RequiresCertificate(broker.Value{Text: config.Get(broker.ClientAuthProperty).Text()})
		}
	}
	l.Auth = broker.AuthOf(l.Protocol, l.Certificate)
	return l
}

func valuesIn(config *document.Node) func(name string) broker.Value {
	return func(name string) broker.Value {
		value := config.Get(name)
		return broker.Value{Text: strings.TrimSpace(value.Text()), Set: value != nil, Place: script.At(value)}
	}
}

// oauthOptions maps the fields of the authentication type oauth, which Strimzi 1.0 removed, to JAAS options.
var oauthOptions = map[string]string{ //nolint:gosec // names
	"validIssuerUri": "oauth.valid.issuer.uri", "jwksEndpointUri": "oauth.jwks.endpoint.uri", "userNameClaim": "oauth.username.claim", "userNamePrefix": "oauth.username.prefix",
	"checkAudience": "oauth.check.audience", "clientId": "oauth.client.id", "customClaimCheck": "oauth.custom.claim.check",
	"serverBearerTokenLocation": "oauth.server.bearer.token.location",
}

func jaasOptions(authentication *document.Node) map[string]string {
	options := map[string]string{}
	for _, field := range authentication.Entries() {
		options[oauthOptions[field.Key]] = script.Scalar(field)
	}
	return options
}

// Authenticates reports whether a listener of a Kafka resource authenticates every client. The type custom
// does not by itself: without SASL, its listenerConfig decides, and a third-party class makes that unknown.
func Authenticates(kafka, listener *document.Node) mesh.Answer {
	config := listener.At("authentication", "listenerConfig")
	switch l := ReadListener(kafka, listener); {
	case l.MeshIdentity && l.Builder.IsEmpty() && !l.UsesSASL():
		return mesh.Unknown
	case l.UsesSASL(), l.Certificate == mesh.Yes, !l.Certain:
		return mesh.Yes
	case config.Get(broker.PrincipalBuilderProperty) != nil, config.Get(identity.EngineFactoryProperty) != nil:
		return mesh.Unknown
	default:
		return mesh.No
	}
}

// ListenerNames formats listeners for a message, as in "listeners plain, guests".
func ListenerNames(listeners []*document.Node) string {
	names := strs.Of(listeners, func(listener *document.Node) string { return listener.Get("name").Text() })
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
