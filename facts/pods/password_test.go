package pods

import (
	"strings"
	"testing"
)

func TestIsPasswordName(t *testing.T) {
	for _, name := range []string{
		"KAFKA_SSL_KEYSTORE_PASSWORD", "ssl.key.password", "KAFKA_CLIENT_PASSWORDS", "javax.net.ssl.keyStorePassword",
		"AWS_SECRET_ACCESS_KEY", "password.encoder.secret", "OAUTH_CLIENT_SECRET", "password",
	} {
		if !isPasswordName(name) {
			t.Errorf("%s is not recognized as a password", name)
		}
	}
	for _, name := range []string{
		"KAFKA_SSL_KEYSTORE_CREDENTIALS", "KAFKA_PASSWORD_FILE", "KAFKA_SSL_TRUSTSTORE_PASSWORD", "ssl.truststore.password",
		"javax.net.ssl.trustStorePassword", "ALLOW_EMPTY_PASSWORD", "SLUICE_IDENTITY_SECRET", "KAFKA_PASSWORD_ENCODER_ITERATIONS", "",
	} {
		if isPasswordName(name) {
			t.Errorf("%s is recognized as a password", name)
		}
	}
}

func TestIsLiteralSecret(t *testing.T) {
	for _, text := range []string{
		"", " ", "$(PASSWORD)", "${file:/mnt/p.properties:key}", "prefix-${env:P}", "/run/secrets/p", "$PASSWORD", "`cat /p`",
		"yes", "False", "<password>", "{{ .Values.password }}", `"$P"`,
	} {
		if isLiteralSecret(text) {
			t.Errorf("%q is recognized as a secret", text)
		}
	}
	for _, text := range []string{"hunter2", "a$b", `"quoted"`} {
		if !isLiteralSecret(text) {
			t.Errorf("%q is not recognized as a secret", text)
		}
	}
}

func TestJAASPassword(t *testing.T) {
	tests := map[string]string{
		`x.PlainLoginModule required username="a" password="hunter2";`:         "hunter2",
		`x.PlainLoginModule required username=\"a\" password=\"hunter2\";`:     "hunter2",
		`x.PlainLoginModule required user_bob='hunter2';`:                      "hunter2",
		`x.OAuthBearerLoginModule required clientSecret="hunter2";`:            "hunter2",
		`x.ScramLoginModule required username="a" password="${file:/p:k}";`:    "",
		`x.ScramLoginModule required username="a" password="$PASSWORD";`:       "",
		`x.Krb5LoginModule required useKeyTab=true keyTab="/k" principal="p";`: "",
		`x.ScramLoginModule required username="a" password="";`:                "",
	}
	for text, want := range tests {
		offset, ok := jaasPassword(text)
		if ok != (want != "") || !strings.HasPrefix(text[offset:], want) {
			t.Errorf("%s: got %d, %t", text, offset, ok)
		}
	}
}
