package broker

import (
	"cmp"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/script"
)

// AudienceCheck is what a listener does with the audience of a token.
type AudienceCheck string

// The values of AudienceCheck.
const (
	AudienceChecked AudienceCheck = "checked"
	// AudienceIgnored is the default of Strimzi's handler.
	AudienceIgnored AudienceCheck = "ignored"
	// AudienceRejected is the default of Kafka's handler: it rejects a token with any audience, and
	// Kubernetes issues no other.
	AudienceRejected AudienceCheck = "rejected"
	// AudienceOfAPIServer means that it accepts the tokens which the API server accepts too.
	AudienceOfAPIServer AudienceCheck = "api-server"
	AudienceUnknown     AudienceCheck = "unknown"
)

// Tokens describes a listener that validates Kubernetes service account tokens over OAUTHBEARER.
type Tokens struct {
	Check AudienceCheck
	// Audiences lists those that it accepts, if they are known.
	Audiences []string
	// BySubject is true if a client's name is the claim sub, unchanged.
	BySubject bool
	// Strimzi is true for Strimzi's handler, and false for Kafka's.
	Strimzi bool
	// At is where the audience is set, or else the handler.
	At script.Place
}

// TokenCarrier gives a released type the Tokens of a listener, without adding to its API.
type TokenCarrier struct{ carried *Tokens }

func (c TokenCarrier) carry() *Tokens { return c.carried }

// CarrierOf returns the value to embed.
func CarrierOf(tokens *Tokens) TokenCarrier { return TokenCarrier{tokens} }

// TokensOf returns what a value that embeds a TokenCarrier carries, which may be nil.
func TokensOf(value interface{ carry() *Tokens }) *Tokens { return value.carry() }

var (
	apiServerHost = regexp.MustCompile(`^kubernetes(\.default(\.svc(\..+)?)?)?$`)
	// managedIssuer matches the issuers of EKS, GKE and AKS.
	managedIssuer = regexp.MustCompile(`^(oidc\.eks\.[a-z0-9-]+\.amazonaws\.com(\.cn)?|container\.googleapis\.com|[a-z0-9]+\.oic\.prod-aks\.azure\.com)$`)
)

// ofKubernetes reports whether a URL is the issuer or the key set of a Kubernetes cluster.
func ofKubernetes(address string) bool {
	at, err := url.Parse(address)
	return err == nil && (apiServerHost.MatchString(at.Hostname()) || managedIssuer.MatchString(at.Hostname()) || strings.HasSuffix(at.Path, "/openid/v1/jwks"))
}

// kafkaTokens returns nil unless Kafka's handler is known to validate the tokens of a Kubernetes cluster.
//
// Source: BrokerJwtValidator.java of apache/kafka.
func kafkaTokens(p ListenerProperties, v *Validator) *Tokens {
	if !ofKubernetes(p.ofMechanism("sasl.oauthbearer.expected.issuer").Text) && !ofKubernetes(v.keys.Text) {
		return nil
	}
	claim, audience := p.ofMechanism("sasl.oauthbearer.sub.claim.name"), p.ofMechanism("sasl.oauthbearer.expected.audience")
	stock := v.class.IsEmpty() || strings.HasPrefix(v.class.Text, "org.apache.kafka.")
	t := &Tokens{Check: AudienceRejected, BySubject: stock && (claim.IsEmpty() || claim.Text == "sub"), At: v.At}
	if audience.Set {
		t.At = audience.Place
	}
	if audience.Unknown || !stock {
		t.Check = AudienceUnknown
	} else {
		t.accept(audience.List())
	}
	return t
}

func (t *Tokens) accept(audiences []string) {
	switch t.Audiences = audiences; {
	case slices.ContainsFunc(audiences, ofKubernetes):
		t.Check = AudienceOfAPIServer
	case len(audiences) > 0:
		t.Check = AudienceChecked
	}
}

// audienceClause matches the usual forms of a JsonPath filter on the audience.
var audienceClause = regexp.MustCompile(`'([^']+)'\s+in\s+@\.aud\b|@\.aud\s*(?:==|contains)\s*'([^']+)'|@\.aud\s+anyof\s+\[\s*'([^']+)'\s*\]`)

// strimziTokens is kafkaTokens for the JAAS options of Strimzi's handler.
func strimziTokens(options map[string]string, at script.Place) *Tokens {
	if !ofKubernetes(options["oauth.valid.issuer.uri"]) && !ofKubernetes(options["oauth.jwks.endpoint.uri"]) {
		return nil
	}
	t := &Tokens{Check: AudienceIgnored, Strimzi: true, At: at}
	t.BySubject = cmp.Or(options["oauth.username.claim"], "sub") == "sub" && options["oauth.username.prefix"] == ""
	filter, checks, id := options["oauth.custom.claim.check"], options["oauth.check.audience"], options["oauth.client.id"]
	clause := audienceClause.FindStringSubmatch(filter)
	switch {
	case strings.Contains(checks+filter, "${"), strings.EqualFold(checks, "true") && (id == "" || strings.Contains(id, "${")):
		t.Check = AudienceUnknown
	case strings.EqualFold(checks, "true"):
		t.accept([]string{id})
	case clause != nil && !strings.Contains(filter, "||") && !strings.Contains(filter, "!("):
		t.accept([]string{cmp.Or(clause[1:]...)})
	case strings.Contains(filter, "aud"):
		t.Check = AudienceUnknown
	}
	return t
}
