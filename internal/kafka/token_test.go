package kafka

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const tokenConfig = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\n"

func TestEachSessionReadsTheTokenFile(t *testing.T) {
	const login = "sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required"
	path := filepath.Join(t.TempDir(), "token")
	for _, config := range []string{
		login + ";\nsasl.login.refresh.buffer.seconds=60\nsasl.oauthbearer.token.endpoint.url=file://" + path,
		login + ` oauth.access.token.location="` + path + "\";\nsasl.login.callback.handler.class=io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler",
	} {
		options, err := parseCommandConfig([]byte(tokenConfig + config))
		if err != nil {
			t.Fatal(err)
		}
		for content, want := range map[string]string{"a.b.c\n": "auth=Bearer a.b.c\x01", "d.e.f": "auth=Bearer d.e.f\x01", "": "", "password: hunter2": ""} {
			if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
			_, sent, err := options.SASL.Authenticate(t.Context(), "broker:9092")
			if (err != nil) != (want == "") || !strings.Contains(string(sent), want) || err != nil && strings.Contains(err.Error(), "hunter2") {
				t.Errorf("for %q it sent %q, with the error %v", content, sent, err)
			}
		}
	}
}

func TestOnlyTokenFilesAreSupported(t *testing.T) {
	for config, want := range map[string]string{
		"sasl.oauthbearer.token.endpoint.url=https://example.org/hunter2":            "must be file:///PATH",
		`sasl.jaas.config=a.OAuthBearerLoginModule required clientSecret="hunter2";`: "with no option but",
		"sasl.login.callback.handler.class=hunter2":                                  "must be Kafka's",
	} {
		if _, err := parseCommandConfig([]byte(tokenConfig + config)); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: %v", config, err)
		}
	}
	options, _ := parseCommandConfig([]byte(tokenConfig))
	options.Bootstrap = []string{"broker:9092"}
	if _, err := Connect(options); !errors.Is(err, errNoToken) {
		t.Errorf("a client without a token got the error %v", err)
	}
}
