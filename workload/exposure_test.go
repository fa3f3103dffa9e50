package workload_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

func TestExposureIsADomainWithAPort(t *testing.T) {
	for text, want := range map[string]workload.Exposure{
		"kafka.example.com":               {Host: "kafka.example.com", Port: 443},
		"kafka.example.com:9094":          {Host: "kafka.example.com", Port: 9094},
		"":                                {},
		"kafka":                           {},
		"kafka.example.com:":              {},
		"kafka.example.com:0":             {},
		"kafka.example.com:65536":         {},
		"kafka.example.com:443:1":         {},
		"*.example.com":                   {},
		"Kafka.example.com":               {},
		"kafka.example.com/":              {},
		"kafka.example.com,X://y.example": {},
		"kafka.events.svc.cluster.local":  {},
		strings.Repeat("a.", 95) + "com":  {},
	} {
		got, err := workload.ReadExposure(text)
		if (err != nil) != (want.Port == 0) || err == nil && (got != want || got.String() != text) {
			t.Errorf("%q: got %v, %v", text, got, err)
		}
	}
}

func TestExternalListener(t *testing.T) {
	const (
		keys     = ", {name: KAFKA_SSL_KEYSTORE_LOCATION, value: /k.pem}"
		own      = ", {name: KAFKA_LISTENER_NAME_OUTSIDE_SSL_KEYSTORE_LOCATION, value: /k.pem}"
		asking   = ", {name: KAFKA_SSL_CLIENT_AUTH, value: required}"
		ownAsked = ", {name: KAFKA_LISTENER_NAME_OUTSIDE_SSL_CLIENT_AUTH, value: required}"
		logins   = ", {name: KAFKA_LISTENER_NAME_OUTSIDE_SCRAM___SHA___512_SASL_JAAS_CONFIG, value: x}"
		jaas     = ", {name: KAFKA_OPTS, value: -Djava.security.auth.login.config=/jaas}"
		engine   = ", {name: KAFKA_SSL_ENGINE_FACTORY_CLASS, value: x}"
	)
	protocols := func(text string) string {
		return `, {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "` + text + `"}`
	}
	for _, test := range []struct {
		name, env, protocol string
		port                int
		why                 verdict.Code
	}{
		{"broker-wide client certificates", keys + asking, "SSL", 9094, ""},
		{"per-listener client certificates", own + ownAsked, "SSL", 9094, ""},
		{"per-listener SASL", keys + logins, "SASL_SSL", 9094, ""},
		{"broker-wide SASL", keys + jaas + protocols("A:SASL_PLAINTEXT"), "SASL_SSL", 9094, ""},
		{"a JAAS config without a SASL listener", keys + jaas, "", 0, verdict.ExposeAsksNobody},
		{"an explicit protocol", keys + protocols("A:PLAINTEXT,OUTSIDE:SASL_SSL"), "SASL_SSL", 9094, ""},
		{"a protocol without TLS", keys + asking + protocols("A:PLAINTEXT,OUTSIDE:SASL_PLAINTEXT"), "", 0, verdict.ExposeNoTLS},
		{"an implicit keystore of another listener", asking + protocols("A:SSL"), "SSL", 9094, ""},
		{"a keystore for the other listener only", asking + protocols("A:SSL") + ", {name: KAFKA_LISTENER_NAME_A_SSL_KEYSTORE_LOCATION, value: /k.pem}", "", 0, verdict.ExposeNoTLS},
		{"a custom SSL engine", keys + asking + engine, "", 0, verdict.ExposeNoTLS},
		{"no client certificate required", keys, "", 0, verdict.ExposeAsksNobody},
		{"no keystore", asking, "", 0, verdict.ExposeNoTLS},
		{"variables from envFrom", keys + asking + `], envFrom: [{secretRef: {name: s}}`, "", 0, verdict.ExposeUnknownValue},
		{"a port in use", keys + asking + `], ports: [{containerPort: 9094}, {containerPort: 9095}`, "SSL", 9096, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			manifest := `{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: kafka}, spec: {template: {spec: {containers: [{name: kafka, image: "apache/kafka:3.9.1", env: [` +
				`{name: KAFKA_ZOOKEEPER_CONNECT, value: zk}, {name: KAFKA_LISTENERS, value: "A://:9092"}` + test.env + "]}]}}}}"
			if !strings.Contains(test.env, "PROTOCOL_MAP") {
				manifest = strings.Replace(manifest, "A://", "PLAINTEXT://", 1)
			}
			for doc, err := range document.Read(document.NewFile("kafka.yaml", []byte(manifest))) {
				if err != nil {
					t.Fatal(err)
				}
				listener, found := workload.Recognise(t.Context(), doc.Root, "", surroundings.None{}).Outside(workload.Exposure{Host: "kafka.example.com", Port: 443})
				switch {
				case found != nil && found.Why != test.why, found == nil && test.why != "":
					t.Errorf("got %+v", found)
				case found == nil && (listener.Protocol != test.protocol || listener.Port != test.port):
					t.Errorf("got %s on port %d", listener.Protocol, listener.Port)
				}
			}
		})
	}
}
