package broker

import (
	"cmp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/internal/kafka/jaas"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/workload"
)

// SignatureCheck is what a listener does with the signature of a token.
type SignatureCheck string

// The values of SignatureCheck.
const (
	SignatureVerified SignatureCheck = "verified"
	// SignatureUnsecured is Kafka's default handler, which accepts unsigned tokens.
	SignatureUnsecured SignatureCheck = "unsecured"
	// SignatureNoKeys is Kafka's handler without a key URL. Some versions then verify nothing
	// (CVE-2026-110985), and the others do not start.
	SignatureNoKeys SignatureCheck = "no-keys"
	// SignatureClientValidator is the validator meant for clients, which only parses a token.
	SignatureClientValidator SignatureCheck = "client-validator"
	// SignatureSkipped is the default validator of the versions in kafkaSkipsSignatures.
	SignatureSkipped SignatureCheck = "skipped"
	// SignatureUnknownVersion is the default validator of a version that may be one of those.
	SignatureUnknownVersion SignatureCheck = "unknown-version"
	SignatureUnknown        SignatureCheck = "unknown"
)

var (
	// kafkaHasValidatorClass covers the versions that read sasl.oauthbearer.jwt.validator.class.
	kafkaHasValidatorClass = catalogue.Behaviour{
		Spans:  []catalogue.Span{{Since: catalogue.Release{Version: "4.1.0"}}},
		Source: "https://kafka.apache.org/41/javadoc/org/apache/kafka/common/security/oauthbearer/JwtValidator.html",
	}
	// kafkaSkipsSignatures covers the versions whose default validator ignores the key URL.
	kafkaSkipsSignatures = catalogue.Behaviour{
		Spans:  []catalogue.Span{{Since: catalogue.Release{Version: "4.1.0"}, Until: catalogue.Release{Version: "4.1.2"}}},
		Source: "https://www.cve.org/CVERecord?id=CVE-2026-33557",
	}
)

const (
	handlerProperty   = "sasl.server.callback.handler.class"
	validatorProperty = "sasl.oauthbearer.jwt.validator.class"
	keysProperty      = "sasl.oauthbearer.jwks.endpoint.url"
	oauthPackage      = "org.apache.kafka.common.security.oauthbearer."
)

// Validator describes how a listener validates OAUTHBEARER tokens, of any issuer.
type Validator struct {
	// Conflict is the JAAS option with a bearer token that Strimzi's handler rejects alongside
	// oauth.client.id. It is empty if there is none.
	Conflict string
	// At is where the handler is configured, or else the mechanism.
	At script.Place

	// signature is empty for Kafka's handler, for which it depends on the version, class and keys.
	signature   SignatureCheck
	class, keys Value
}

// ListenerProperties looks up the properties of one listener. Own adds the prefix listener.name.NAME.
type ListenerProperties struct{ Own, Shared func(name string) Value }

// PropertiesOf returns those of a listener.
func (c *Config) PropertiesOf(listener string) ListenerProperties {
	return ListenerProperties{func(name string) Value { return c.Value(workload.ListenerProperty(listener, name)) }, c.Value}
}

// value returns the listener's own value, or else the shared one.
func (p ListenerProperties) value(name string) Value { return overriding(p.Own(name), p.Shared(name)) }

// ofMechanism also honors the prefix of the mechanism.
func (p ListenerProperties) ofMechanism(name string) Value {
	return overriding(p.Own("oauthbearer."+name), p.value(name)).Resolved()
}

// ReadOAuth sets the Validator and Tokens of a listener whose Protocol and Mechanisms are set.
//
// Sources: SaslChannelBuilder.java and OAuthBearerValidatorCallbackHandler.java of apache/kafka, and
// JaasServerOauthValidatorCallbackHandler.java of strimzi/strimzi-kafka-oauth.
func (l *Listener) ReadOAuth(p ListenerProperties) {
	if !l.UsesSASL() || !slices.Contains(split(l.Mechanisms, ","), "OAUTHBEARER") {
		return
	}
	// Kafka reads the handler only with both prefixes, and the validator only without the mechanism's.
	handler := p.Own("oauthbearer." + handlerProperty).Resolved()
	l.Validator = &Validator{signature: SignatureUnknown, At: placeOf(handler, p.value(MechanismsProperty))}
	switch {
	case strings.HasPrefix(handler.Text, "io.strimzi.kafka.oauth.server.JaasServerOauthValidator"):
		config := p.ofMechanism("sasl.jaas.config")
		_, options := jaas.Parse(config.Written())
		l.ReadStrimziOAuth(options, placeOf(config, handler))
	case handler.IsEmpty(), strings.HasPrefix(handler.Text, oauthPackage+"internals.unsecured."):
		l.Validator.signature = SignatureUnsecured
	case strings.HasPrefix(handler.Text, oauthPackage) && strings.HasSuffix(handler.Text, ".OAuthBearerValidatorCallbackHandler"):
		l.Validator = &Validator{At: handler.Place, class: p.value(validatorProperty).Resolved(), keys: p.ofMechanism(keysProperty)}
		l.Tokens = kafkaTokens(p, l.Validator)
	}
}

// placeOf returns where a value is written, or else where the other is.
func placeOf(value, other Value) script.Place {
	if value.Set {
		return value.Place
	}
	return other.Place
}

// ReadStrimziOAuth is ReadOAuth for the JAAS options of Strimzi's handler, which does not start unless
// it has keys or an introspection endpoint.
func (l *Listener) ReadStrimziOAuth(options map[string]string, at script.Place) {
	l.Validator, l.Tokens = &Validator{signature: SignatureVerified, At: at}, strimziTokens(options, at)
	for _, option := range []string{"oauth.server.bearer.token", "oauth.server.bearer.token.location"} {
		if options[option] != "" && options["oauth.client.id"] != "" {
			l.Validator.Conflict = option
		}
	}
}

// Signature returns the worst result among the Kafka versions of a Config.
func (v *Validator) Signature(versions []string) SignatureCheck {
	if v.signature != "" {
		return v.signature
	}
	results := make([]SignatureCheck, len(versions))
	for i, version := range versions {
		results[i] = v.signatureOn(version)
	}
	for _, result := range []SignatureCheck{SignatureNoKeys, SignatureClientValidator, SignatureSkipped, SignatureUnknownVersion, SignatureUnknown} {
		if slices.Contains(results, result) {
			return result
		}
	}
	return SignatureVerified
}

// signatureOn takes a version that may be empty, or lack its patch number.
func (v *Validator) signatureOn(version string) SignatureCheck {
	exact := catalogue.VersionNumber(version)
	oldest := cmp.Or(exact, catalogue.VersionNumber(version+".0"))
	class := v.class
	if oldest != 0 && !kafkaHasValidatorClass.Of(oldest) {
		class = Value{}
	}
	switch {
	case class.Text == oauthPackage+"ClientJwtValidator":
		return SignatureClientValidator
	case !class.IsEmpty() && !strings.HasPrefix(class.Text, oauthPackage):
		return SignatureUnknown
	case v.keys.IsEmpty():
		return SignatureNoKeys
	case class.Text == oauthPackage+"BrokerJwtValidator":
		return SignatureVerified // it does not start without keys
	case kafkaSkipsSignatures.Of(exact):
		return SignatureSkipped
	case oldest == 0, kafkaSkipsSignatures.Of(oldest):
		return SignatureUnknownVersion
	case !v.keys.Set:
		return SignatureUnknown
	default:
		return SignatureVerified
	}
}
