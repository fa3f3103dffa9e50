package pipeline_test

import (
	"strings"
	"testing"
)

func TestClientSecurityInFlagsAndSwitches(t *testing.T) {
	const (
		exporter = `image: "kafka-exporter:1", args: ["--kafka.server=log.data:9000", `
		app      = `image: "cart:1", env: [{name: KAFKA_BROKERS, value: "log.data:9000"}, `
		absent   = "which is not in its manifest"
	)
	for _, test := range []struct{ listener, container, answer, text string }{
		{"PLAINTEXT", exporter + `--sasl.enabled, --tls.enabled]`, "no", "uses SASL_SSL"},
		{"PLAINTEXT", exporter + `--tls.enabled=true]`, "no", "uses SSL"},
		{"PLAINTEXT", exporter + `--no-tls.enabled, --sasl.enabled=false, --sasl.username=a]`, "yes", ""},
		{"PLAINTEXT", exporter + `--server.tls.enabled]`, "yes", ""},
		{"SASL_PLAINTEXT", exporter + `--verbosity=1]`, "no", "uses PLAINTEXT"},
		{"SASL_PLAINTEXT", exporter + `$(MORE)]`, "yes", absent},
		{"SASL_PLAINTEXT", exporter + `--sasl.enabled, --sasl.mechanism, plain]`, "yes", ""},
		{"SASL_PLAINTEXT", exporter + `--sasl.enabled, --sasl.mechanism=scram-sha512]`, "no", "mechanism SCRAM-SHA-512"},
		{"PLAINTEXT", `image: "kcat:1", args: [-b, "log.data:9000", -X, security.protocol=ssl]`, "no", "uses SSL"},
		{"PLAINTEXT", `image: "tools:1", command: [sh, -c, "kcat -L -b log.data:9000 -Xsecurity.protocol=SSL"]`, "no", "uses SSL"},
		{"PLAINTEXT", `image: "tools:1", args: [--bootstrap-server, "log.data:9000", --producer-property, security.protocol=SSL]`, "no", "uses SSL"},
		{"PLAINTEXT", `image: "tools:1", args: [--bootstrap-server, "log.data:9000", --consumer-property=security.protocol=SSL]`, "no", "uses SSL"},
		{"PLAINTEXT", `image: "tools:1", args: ["--kafka-brokers=log.data:9000", --kafka-tls, "false", --tls-cert-file=/a]`, "yes", "use of SASL"},
		{"PLAINTEXT", `image: "tools:1", args: ["--kafka-brokers=log.data:9000", --tls]`, "unknown", "tls suggests"},
		{"PLAINTEXT", `image: "tools:1", command: [sh, -c, "if true; then kcat -b log.data:9000 -X security.protocol=SSL; fi"]`, "unknown", "security.protocol suggests"},
		{"PLAINTEXT", app + `{name: KAFKA_TLS_ENABLED, value: "true"}]`, "no", "uses TLS"},
		{"PLAINTEXT", app + `{name: KAFKA_USE_SASL, value: "1"}]`, "no", "uses SASL"},
		{"PLAINTEXT", app + `{name: TLS_ENABLED, value: "true"}, {name: DB_SSL, value: "true"}]`, "yes", absent},
		{"PLAINTEXT", app + `{name: KAFKA_SSL, value: maybe}]`, "unknown", "neither true nor false"},
		{"PLAINTEXT", app + `{name: KAFKA_SSL, valueFrom: {secretKeyRef: {name: s, key: k}}}]`, "unknown", "KAFKA_SSL comes from"},
		{"PLAINTEXT", app + `{name: KAFKA_SSL, value: "true"}, {name: KAFKA_SECURITY_PROTOCOL, value: PLAINTEXT}]`, "unknown", "contradicts"},
		{"PLAINTEXT", app + `{name: KAFKA_SASL_USERNAME, value: cart}]`, "unknown", "KAFKA_SASL_USERNAME suggests"},
		{"PLAINTEXT", app + `{name: KAFKA_PROTOCOL, value: SASL_SSL}]`, "unknown", "KAFKA_PROTOCOL suggests"},
		{"PLAINTEXT", app + `{name: KAFKA_SASL_USERNAME, value: ""}]`, "yes", absent},
		{"PLAINTEXT", app + `{name: KAFKA_SASL_USERNAME, value: cart}, {name: KAFKA_SECURITY_PROTOCOL, value: PLAINTEXT}]`, "yes", ""},
		{"SASL_PLAINTEXT", app + `{name: KAFKA_SASL_USERNAME, value: cart}]`, "yes", "KAFKA_SASL_USERNAME does not settle"},
	} {
		rows := rowsOf(t, strings.NewReplacer("APPS:PLAINTEXT", "APPS:"+test.listener,
			`image: "cart:1", env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "log.data:9000"}]`, test.container).Replace(brokersAndClient), "cart")
		if !strings.HasPrefix(rows, test.answer+" log.data:9000") || !strings.Contains(rows, test.text) || strings.Contains(rows, absent) != (test.text == absent) {
			t.Errorf("%s to %s:\n got %swant %s with %q", test.container, test.listener, rows, test.answer, test.text)
		}
	}
}
