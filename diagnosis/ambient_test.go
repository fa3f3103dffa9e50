package diagnosis

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// ztunnelFormats are an access log entry with LOG_FORMAT=plain and json, up to the error.
var ztunnelFormats = []string{
	"2026-03-01T10:00:00.000000Z\terror\taccess\tconnection complete\t" +
		`src.addr=10.1.0.7:40112 src.workload="billing-0" src.namespace="pay" dst.addr=10.1.0.9:9092 direction="inbound" bytes_sent=0 duration="0ms" error=%q`,
	`{"level":"error","time":"2026-03-01T10:00:00.000000Z","scope":"access","message":"connection complete",` +
		`"src.addr":"10.1.0.7:40112","dst.addr":"10.1.0.9:9092","direction":"inbound","bytes_sent":0,"error":%q}`,
}

func TestZtunnelErrorsMapToTheirLikeliestCause(t *testing.T) {
	const rejection = "connection closed due to policy rejection: "
	for message, first := range map[string]string{
		rejection + "explicitly denied by: mesh-root/istio_converted_static_strict":                           "headless Service",
		rejection + "explicitly denied by: bus/converted_peer_authentication_brokers":                         "headless Service",
		rejection + "explicitly denied by: bus/kafka-clients":                                                 "matches this client",
		rejection + "allow policies exist, but none allowed":                                                  "No policy allows",
		"connection closed due to policy change":                                                              "AuthorizationPolicy denies",
		"http status: 401 Unauthorized":                                                                       "AuthorizationPolicy denies",
		"http status: 503 Service Unavailable":                                                                "has not started",
		"connection failed: Connection refused (os error 111)":                                                "has not started",
		"no healthy upstream: 10.96.0.4:9092":                                                                 "has not started",
		"connection timed out, maybe a NetworkPolicy is blocking HBONE port 15008: deadline has elapsed":      "NetworkPolicy",
		"unknown waypoint: waypoint bus/passage not found":                                                    "waypoint has no ready pod",
		"failed to fetch information about local workload: kafka.bus (kafka-0)":                               "outdated information",
		"connection closed due to connection drain":                                                           "ztunnel was restarted",
		"tls error: identity verification error: peer did not present the expected trustdomain (a), got b/ns": "different trust domains",
	} {
		for _, format := range ztunnelFormats {
			line := fmt.Sprintf(format, message)
			if signs := In(line); len(signs) != 1 || !strings.Contains(signs[0].Causes[0].Title, first) {
				t.Errorf("%s\nmatches %q, want the first cause %q", line, texts(signs), first)
			}
		}
	}
}

func TestSuccessfulZtunnelConnectionIsNoSymptom(t *testing.T) {
	const line = `info access connection complete src.addr=10.1.0.7:40112 dst.addr=10.1.0.9:15008 dst.hbone_addr=10.1.0.9:9092 direction="inbound" bytes_sent=401`
	if signs := In(line); len(signs) > 0 {
		t.Errorf("got %q", texts(signs))
	}
}

func TestKafkaLinesOfferAmbientCauses(t *testing.T) {
	for line, want := range map[string]string{
		"InvalidReceiveException: Invalid receive (size = 369295621 larger than 104857600)":               "ztunnel does not terminate",
		"InvalidReceiveException: Invalid receive (size = 369296129 larger than 104857600)":               "ztunnel does not terminate",
		"Len error. A message from /10.1.0.7:40112 with advertised length of 369295618 is either a":       "ztunnel does not terminate",
		"Refused a connection from 127.0.0.6: no-id: the proxy has no SPIFFE id for the client":           "EnvoyFilter for HBONE",
		"TimeoutException: Expiring 200 record(s) for orders-0:120000 ms has passed since batch creation": "headless Service",
		"TopicAuthorizationException: Not authorized to access topics: [orders]":                          "waypoint",
	} {
		signs := In(line)
		if len(signs) != 1 || !slices.ContainsFunc(signs[0].Causes, func(c Cause) bool { return strings.Contains(c.Title, want) }) {
			t.Errorf("%s: no cause of %q has %q in its title", line, texts(signs), want)
		}
	}
}
