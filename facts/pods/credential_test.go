package pods_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
)

func TestCredentials(t *testing.T) {
	const secret = `valueFrom: {secretKeyRef: {name: s, key: k}}`
	tests := []struct {
		name, spec string
		want       []string
	}{
		{"in a variable", `containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_SSL_KEY_PASSWORD, value: hunter2}]}]`,
			[]string{"password KAFKA_SSL_KEY_PASSWORD k spec.containers[0].env[0].value"}},
		{"in a Secret", `containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_SSL_KEY_PASSWORD, ` + secret + `}]}]`, nil},
		{"variable that refers to a Secret", `containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: P, ` + secret + `}, {name: KAFKA_SSL_KEY_PASSWORD, value: $(P)}]}]`, nil},
		{"variable that refers to a literal", `containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: MY_PASSWORD, value: hunter2}, {name: KAFKA_SSL_KEY_PASSWORD, value: $(MY_PASSWORD)}]}]`,
			[]string{"password MY_PASSWORD k spec.containers[0].env[0].value"}},
		{"in a script", `containers: [{name: k, image: "apache/kafka:4.1.0", command: [sh, -c, "export KAFKA_SSL_KEY_PASSWORD=hunter2; exec /etc/kafka/docker/run"]}]`,
			[]string{"password KAFKA_SSL_KEY_PASSWORD k spec.containers[0].command[2]"}},
		{"read from a file by a script", `containers: [{name: k, image: "apache/kafka:4.1.0", command: [sh, -c, "export KAFKA_SSL_KEY_PASSWORD=$(cat /run/p); exec /etc/kafka/docker/run"]}]`, nil},
		{"in an override", `containers: [{name: k, image: x, command: [kafka-server-start.sh, /c, --override, ssl.key.password=hunter2]}]`,
			[]string{"password ssl.key.password k spec.containers[0].command[3]"}},
		{"in a JVM option", `containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_OPTS, value: "-Da=b -Djavax.net.ssl.keyStorePassword=hunter2"}]}]`,
			[]string{"password javax.net.ssl.keyStorePassword k spec.containers[0].env[0].value"}},
		{"in an exporter argument", `containers: [` + factstest.Kafka + `, {name: exporter, image: e, args: [--kafka.server=k, --sasl.password=hunter2]}]`,
			[]string{"password sasl.password exporter spec.containers[1].args[1]"}},
		{"in an init container", `initContainers: [{name: i, image: e, env: [{name: ADMIN_PASSWORD, value: hunter2}]}], containers: [` + factstest.Kafka + `]`,
			[]string{"password ADMIN_PASSWORD i spec.initContainers[0].env[0].value"}},
		{"in the sidecar", `containers: [` + factstest.Kafka + `, {name: istio-proxy, env: [{name: ADMIN_PASSWORD, value: hunter2}]}]`, nil},
		{"in a JAAS configuration", `containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_SASL_JAAS_CONFIG, value: 'a.PlainLoginModule required password="hunter2";'}]}]`,
			[]string{"jaas KAFKA_SASL_JAAS_CONFIG k spec.containers[0].env[0].value"}},
		{"in a JAAS file that a script writes", `containers: [{name: k, image: "apache/kafka:4.1.0", command: [sh, -c, "echo 'K { a.PlainLoginModule required password=\"hunter2\"; };' > /j; exec /etc/kafka/docker/run"]}]`,
			[]string{"jaas  k spec.containers[0].command[2]"}},
		{"a private key", `containers: [{name: k, image: "apache/kafka:4.1.0", env: [{name: KAFKA_SSL_KEYSTORE_KEY, value: "-----BEGIN PRIVATE KEY----- MII"}]}]`,
			[]string{"key KAFKA_SSL_KEYSTORE_KEY k spec.containers[0].env[0].value"}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			w, doc := factstest.Recognised(t, factstest.PodOf(factstest.Held, test.spec))
			var got []string
			for _, sheet := range policies.Facts(t.Context(), w, factstest.Modern) {
				if sheet.Subject != facts.Credential {
					continue
				}
				values := factstest.Named(sheet)
				got = append(got, fmt.Sprintf("%s %s %s %s", values["form"], values["name"], values["container"], sheet.Facts[0].Path))
				factstest.KeepsToDefinitions(t, policies.Classes(), test.name, sheet, doc)
			}
			if !slices.Equal(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestKeystorePasswordsThatKoperatorGeneratesAreNoCredentials(t *testing.T) {
	const generated = "/var/run/secrets/java.io/keystores/server/a/keystore.jks"
	for _, test := range []struct {
		label, location string
		want            bool
	}{{"kafka_cr", generated, false}, {"kafka_cr", "/own/keystore.jks", true}, {"team", generated, true}} {
		w, _ := factstest.Recognised(t, fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: k, labels: {%s: k}}, spec: {containers: [{name: kafka, image: x, command: [kafka-server-start.sh,
			/config/broker-config, --override, listener.name.a.ssl.keystore.location=%s, --override, listener.name.a.ssl.keystore.password=hunter2]}]}}`, test.label, test.location))
		if got := slices.ContainsFunc(policies.Facts(t.Context(), w, factstest.Modern), func(sheet facts.Sheet) bool { return sheet.Subject == facts.Credential }); got != test.want {
			t.Errorf("%+v: reported: %t", test, got)
		}
	}
}

func TestCredentialsAreBounded(t *testing.T) {
	const bound = 64
	var env strings.Builder
	for i := range 2 * bound {
		fmt.Fprintf(&env, "{name: P%d_PASSWORD, value: hunter2}, ", i)
	}
	w, _ := factstest.Recognised(t, factstest.PodOf(factstest.Held, `containers: [{name: k, image: "apache/kafka:4.1.0", env: [`+env.String()+`]}]`))
	count := 0
	for _, sheet := range policies.Facts(t.Context(), w, factstest.Modern) {
		if sheet.Subject == facts.Credential {
			count++
		}
	}
	if count != bound {
		t.Errorf("got %d", count)
	}
}
