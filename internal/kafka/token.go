package kafka

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strings"

	"github.com/twmb/franz-go/pkg/sasl/oauth"

	"github.com/sluice-dev/sluice/internal/kafka/jaas"
)

const (
	tokenMechanism       = "OAUTHBEARER"
	loginHandlerProperty = "sasl.login.callback.handler.class"
	tokenURLProperty     = "sasl.oauthbearer.token.endpoint.url" //nolint:gosec // a name
)

// errNoToken is for a config that leaves the token to its reader, when that has none.
var errNoToken = errors.New("sasl.mechanism=OAUTHBEARER needs a token; set " + tokenURLProperty + " to file:///PATH")

// UseToken makes the client authenticate with a bearer token. It calls source for each new SASL session,
// so a token may expire and be replaced.
func (o *Options) UseToken(source func(context.Context) (string, error)) {
	o.NeedsToken = false
	o.SASL = oauth.Oauth(func(ctx context.Context) (oauth.Auth, error) {
		token, err := source(ctx)
		return oauth.Auth{Token: token}, err
	})
}

// bearerToken is the syntax of RFC 6750. It keeps other files from being sent to a broker.
var bearerToken = regexp.MustCompile(`^[\w.~+/-]+=*$`)

// UseTokenFile is UseToken for a file that the kubelet rewrites.
func (o *Options) UseTokenFile(path string) {
	o.UseToken(func(context.Context) (string, error) {
		data, err := readStore(path)
		token := strings.TrimSpace(string(data))
		switch {
		case err != nil:
			return "", fmt.Errorf("reading the token file: %w", err)
		case !bearerToken.MatchString(token):
			return "", errors.New("the token file does not hold one token; write it with kubectl create token ACCOUNT --audience AUDIENCE")
		}
		return token, nil
	})
}

// setToken reads the properties of Kafka's login handler, or the JAAS options of Strimzi's.
func (p clientProperties) setToken(options *Options) error {
	const fileOption = "oauth.access.token.location"
	handler := p[loginHandlerProperty]
	if handler != "" && !strings.HasSuffix(handler, ".OAuthBearerLoginCallbackHandler") && !strings.HasSuffix(handler, ".JaasClientOauthLoginCallbackHandler") {
		return errors.New(loginHandlerProperty + " must be Kafka's OAuthBearerLoginCallbackHandler or Strimzi's JaasClientOauthLoginCallbackHandler")
	}
	module, login := jaas.Parse(p["sasl.jaas.config"])
	path := login[fileOption]
	if delete(login, fileOption); p["sasl.jaas.config"] != "" && (!strings.HasSuffix(module, ".OAuthBearerLoginModule") || len(login) > 0) {
		return errors.New("sasl.jaas.config must use Kafka's OAuthBearerLoginModule, with no option but " + fileOption)
	}
	if text := p[tokenURLProperty]; text != "" {
		at, err := url.Parse(text)
		if err != nil || at.Scheme != "file" || at.Path == "" {
			return errors.New(tokenURLProperty + " must be file:///PATH; to use an OAuth server, save its token in a file")
		}
		path = at.Path
	}
	if options.NeedsToken = path == ""; path != "" {
		options.UseTokenFile(path)
	}
	return nil
}
