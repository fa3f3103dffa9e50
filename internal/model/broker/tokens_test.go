package broker

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/script"
)

func describeTokens(t *Tokens) string {
	if t == nil {
		return "none"
	}
	return fmt.Sprint(t.Check, t.Audiences, t.BySubject)
}

const (
	own          = "listener.name.tokens."
	ownOAuth     = own + "oauthbearer."
	kafkaHandler = oauthPackage + "OAuthBearerValidatorCallbackHandler"
)

// oauthListener reads a correct listener with Kafka's handler, after edits: pairs of a name and a value.
func oauthListener(mechanisms string, edits ...string) *Listener {
	properties := map[string]string{
		ownOAuth + handlerProperty: kafkaHandler, keysProperty: "file:///keys",
		"sasl.oauthbearer.expected.issuer": "https://kubernetes.default.svc", "sasl.oauthbearer.expected.audience": "kafka",
	}
	for pair := range slices.Chunk(edits, 2) {
		properties[pair[0]] = pair[1]
	}
	shared := func(name string) Value { text, set := properties[name]; return Value{Text: text, Set: set} }
	l := &Listener{Protocol: "SASL_SSL", Mechanisms: mechanisms}
	l.ReadOAuth(ListenerProperties{Own: func(name string) Value { return shared(own + name) }, Shared: shared})
	return l
}

// test/servers compares such answers with real brokers.
func TestSignatureCheckDependsOnTheConfigAndTheVersion(t *testing.T) {
	const ofBrokers, ofClients = oauthPackage + "BrokerJwtValidator", oauthPackage + "ClientJwtValidator"
	for _, c := range []struct {
		versions string
		edits    []string
		want     SignatureCheck
	}{
		{"4.0.1,4.1.2,4.2.0,4.3", nil, SignatureVerified},
		{"4.1.0", nil, SignatureSkipped},
		{"4.3.1,4.1.1,", nil, SignatureSkipped},
		{"4.1", nil, SignatureUnknownVersion},
		{"", nil, SignatureUnknownVersion},
		{"4.1.1,", []string{own + validatorProperty, ofBrokers}, SignatureVerified},
		{"4.1.1", []string{ownOAuth + validatorProperty, ofBrokers}, SignatureSkipped},
		{"4.1.1", []string{validatorProperty, oauthPackage + "DefaultJwtValidator"}, SignatureSkipped},
		{"4.3.1", []string{validatorProperty, ofClients}, SignatureClientValidator},
		{"3.9.2", []string{validatorProperty, ofClients}, SignatureVerified},
		{"4.3.1", []string{validatorProperty, "org.example.Validator", keysProperty, ""}, SignatureUnknown},
		{"", []string{keysProperty, ""}, SignatureNoKeys},
		{"4.3.0", []string{keysProperty, "", ownOAuth + keysProperty, "${env:KEYS}"}, SignatureVerified},
		{"", []string{ownOAuth + handlerProperty, ""}, SignatureUnsecured},
		{"4.3.1", []string{ownOAuth + handlerProperty, "", own + handlerProperty, kafkaHandler}, SignatureUnsecured},
		{"4.3.1", []string{ownOAuth + handlerProperty, "${env:HANDLER}"}, SignatureUnknown},
		{"4.1.1", []string{ownOAuth + handlerProperty, "io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler"}, SignatureVerified},
	} {
		if got := oauthListener("OAUTHBEARER", c.edits...).Validator.Signature(strings.Split(c.versions, ",")); got != c.want {
			t.Errorf("%q on %q: got %s, want %s", c.edits, c.versions, got, c.want)
		}
	}
}

func TestKafkasHandlerIsReadFromItsProperties(t *testing.T) {
	const issuer, audience = "sasl.oauthbearer.expected.issuer", "sasl.oauthbearer.expected.audience"
	for _, c := range []struct{ name, value, want string }{
		{audience, "a, b", "checked[a b] true"},
		{ownOAuth + audience, "own", "checked[own] true"},
		{audience, "", "rejected[] true"},
		{audience, "${env:AUDIENCE}", "unknown[] true"},
		{audience, "https://kubernetes.default.svc", "api-server[https://kubernetes.default.svc] true"},
		{issuer, "https://oidc.eks.eu-west-1.amazonaws.com/id/1", "checked[kafka] true"},
		{issuer, "https://kubernetes.example.org", "none"},
		{"sasl.oauthbearer.sub.claim.name", "email", "checked[kafka] false"},
		{"sasl.oauthbearer.jwt.validator.class", "org.example.Validator", "unknown[] false"},
		{ownOAuth + handlerProperty, "", "none"}, // it accepts unsigned tokens
	} {
		if got := describeTokens(oauthListener("PLAIN,OAUTHBEARER", c.name, c.value).Tokens); got != c.want || oauthListener("PLAIN").Tokens != nil {
			t.Errorf("%s=%s: got %s, want %s", c.name, c.value, got, c.want)
		}
	}
}

func TestStrimzisClaimCheckCountsOnlyIfItRequiresAnAudience(t *testing.T) {
	for filter, want := range map[string]string{
		"":                                   "ignored[] true",
		"@.'kubernetes.io'.namespace == 'a'": "ignored[] true",
		"@.aud && 'kafka' in @.aud":          "checked[kafka] true",
		"@.aud anyof ['kafka']":              "checked[kafka] true",
		"@.aud contains 'kafka' || @.sub":    "unknown[] true",
		"!('vault' in @.aud)":                "unknown[] true",
		"@.aud anyof ['https://kubernetes.default.svc']": "api-server[https://kubernetes.default.svc] true",
	} {
		options := map[string]string{"oauth.jwks.endpoint.uri": "https://10.0.0.1/openid/v1/jwks", "oauth.custom.claim.check": filter}
		if got := describeTokens(strimziTokens(options, script.Place{})); got != want {
			t.Errorf("%s: got %s, want %s", filter, got, want)
		}
	}
}
