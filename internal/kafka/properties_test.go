package kafka

import (
	"crypto/tls"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const (
	saslPlain = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n"
	plainJAAS = "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required "
	ssl       = "security.protocol=SSL\n"
)

func TestCredentialsAreReadAsInJava(t *testing.T) {
	for login, want := range map[string]string{
		`username="a" password="b";`:                        "b",
		`password='x;y "z"' username=a ;`:                   `x;y "z"`,
		"\\\r\n  username=\"a\" \\\r\n  password=\"${b}\";": "${b}",
		`username="a" password="q\\"\\\\\u00e9";`:           `q"\é`,
	} {
		options, err := parseCommandConfig([]byte("\uFEFF" + saslPlain + "client.id=x\n" + plainJAAS + login))
		if err != nil {
			t.Errorf("%s: %v", login, err)
			continue
		}
		if _, sent, _ := options.SASL.Authenticate(t.Context(), ""); string(sent) != "\x00a\x00"+want {
			t.Errorf("%s: sends %q", login, sent)
		}
	}
}

func TestTLSVersions(t *testing.T) {
	for line, want := range map[string][2]uint16{
		"":                              {tls.VersionTLS12, tls.VersionTLS13},
		"ssl.protocol=TLSv1.2":          {tls.VersionTLS12, tls.VersionTLS12},
		"ssl.enabled.protocols=TLSv1.3": {tls.VersionTLS13, tls.VersionTLS13},
		"ssl.enabled.protocols=TLSv1.2, TLSv1.1, TLSv1": {tls.VersionTLS12, tls.VersionTLS12},
	} {
		options, err := parseCommandConfig([]byte(ssl + line))
		if err != nil || [2]uint16{options.TLS.MinVersion, options.TLS.MaxVersion} != want || options.TLS.InsecureSkipVerify {
			t.Errorf("%q: %+v, %v", line, options.TLS, err)
		}
	}
}

func TestErrorsNameThePropertyAndNoValue(t *testing.T) {
	const secret = "hunter2"
	garbage := filepath.Join(t.TempDir(), "store")
	if err := os.WriteFile(garbage, []byte(secret), 0o600); err != nil {
		t.Fatal(err)
	}
	encrypted := "ssl.keystore.certificate.chain=x\nssl.key.password=hunter2\nssl.keystore.key=-----BEGIN ENCRYPTED PRIVATE KEY----- "
	for text, want := range map[string]string{
		"security.protocol=SASL_SSL ssl.key.password=hunter2":                           "security.protocol must be",
		plainJAAS + `username="a" password="hunter2";`:                                  "no security.protocol",
		saslPlain + plainJAAS + `username="a" password="hunter2"`:                       "must have the form",
		saslPlain + plainJAAS + "username=\"a\"\npassword=\"hunter2\";":                 "must have the form",
		saslPlain + plainJAAS + `username="a" hunter2="b";`:                             "only supports the options",
		saslPlain + plainJAAS + `username="hunter2";`:                                   "needs a username and a password",
		saslPlain + plainJAAS + `username="a" password="\uhunter2";`:                    "not a valid properties file",
		saslPlain + `sasl.jaas.config=hunter2 required;`:                                "PlainLoginModule or ScramLoginModule",
		saslPlain + "sasl.password=hunter2":                                             "librdkafka",
		saslPlain + "sasl.login.callback.handler.class=hunter2":                         "sasl.login.callback.handler.class is not supported",
		saslPlain + "config.providers=file\nsasl.jaas.config=${file:hunter2}":           "config provider",
		"security.protocol=SASL_SSL":                                                    "sasl.mechanism must be",
		"security.protocol=SASL_SSL\nsasl.mechanism=GSSAPI":                             "sasl.mechanism must be",
		ssl + "ssl.cipher.suites=hunter2":                                               "ssl.cipher.suites is not supported",
		ssl + "ssl.trustmanager.algorithm=hunter2":                                      "only supported with the value PKIX",
		ssl + "ssl.enabled.protocols=TLSv1.1":                                           "must allow TLSv1.2 or TLSv1.3",
		ssl + "ssl.endpoint.identification.algorithm=hunter2":                           "must be https",
		ssl + "ssl.keystore.type=PKCS11":                                                "ssl.keystore.type must be",
		ssl + "ssl.keystore.location=/absent\\\nssl.keystore.password=hunter2":          "ssl.keystore.location: no such file",
		ssl + "ssl.keystore.password=hunter2\nssl.keystore.location=" + garbage:         "not a PEM, PKCS12 or JKS file",
		ssl + "ssl.keystore.key=hunter2":                                                "set both",
		ssl + "ssl.truststore.certificates=-----BEGIN X----- hunter2! -----END X-----":  "not valid base64",
		ssl + "ssl.truststore.certificates=-----BEGIN CERTIFICATE----- hunter2":         "has no certificates",
		ssl + "ssl.truststore.certificates=hunter2\nssl.truststore.location=" + garbage: "not both",
		ssl + encrypted + "AAAA -----END ENCRYPTED PRIVATE KEY-----":                    "damaged",
		"s\x00e\x00c\x00": "not a text file",
	} {
		if _, err := parseCommandConfig([]byte(text)); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), secret) {
			t.Errorf("%s\ngot %v, want %q", text, err, want)
		}
	}
}

func FuzzCredentials(f *testing.F) {
	f.Add([]byte(saslPlain + plainJAAS + `username="a" password="b";`))
	f.Add([]byte("\xFE\xED\xFE\xED\x00\x00\x00\x02\x00\x00\x00\x01\x00\x00\x00\x01"))
	f.Add([]byte("-----BEGIN PRIVATE KEY----- AAAA -----END PRIVATE KEY-----"))
	// parseCommandConfig would open the files that the input names.
	f.Fuzz(func(_ *testing.T, data []byte) {
		if p, err := parseProperties(data); err == nil {
			_, _ = readJAAS(p["sasl.jaas.config"])
		}
		_, _ = readKeystore(data, "", "a")
		_, _ = readTruststore(data, "")
	})
}
