package broker

import (
	"fmt"
	"testing"

	"github.com/sluice-dev/sluice/script"
)

func describeTokens(t *Tokens) string {
	if t == nil {
		return "none"
	}
	return fmt.Sprint(t.Check, t.Audiences, t.BySubject)
}

func TestKafkasHandlerIsReadFromItsProperties(t *testing.T) {
	const issuer, audience = "sasl.oauthbearer.expected.issuer", "sasl.oauthbearer.expected.audience"
	for _, c := range []struct{ name, value, want string }{
		{audience, "a, b", "checked[a b] true"},
		{"oauthbearer." + audience, "own", "checked[own] true"},
		{audience, "", "rejected[] true"},
		{audience, "${env:AUDIENCE}", "unknown[] true"},
		{audience, "https://kubernetes.default.svc", "api-server[https://kubernetes.default.svc] true"},
		{issuer, "https://oidc.eks.eu-west-1.amazonaws.com/id/1", "checked[kafka] true"},
		{issuer, "https://kubernetes.example.org", "none"},
		{"sasl.oauthbearer.sub.claim.name", "email", "checked[kafka] false"},
		{"sasl.oauthbearer.jwt.validator.class", "org.example.Validator", "unknown[] false"},
		{"oauthbearer.sasl.server.callback.handler.class", "", "none"}, // it accepts unsigned tokens
	} {
		properties := map[string]string{
			"oauthbearer.sasl.server.callback.handler.class": "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler",
			issuer: "https://kubernetes.default.svc", audience: "kafka",
		}
		properties[c.name] = c.value
		property := func(name string) Value { text, set := properties[name]; return Value{Text: text, Set: set} }
		if got := describeTokens(ReadTokens("PLAIN,OAUTHBEARER", property)); got != c.want || ReadTokens("PLAIN", property) != nil {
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
		if got := describeTokens(StrimziTokens(options, script.Place{})); got != want {
			t.Errorf("%s: got %s, want %s", filter, got, want)
		}
	}
}
