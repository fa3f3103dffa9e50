package pods_test

import (
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
)

func TestQuorumHostnameVerification(t *testing.T) {
	const (
		excluded = `traffic.sidecar.istio.io/excludeInboundPorts: "2888,3888"`
		oneLeft  = `traffic.sidecar.istio.io/excludeInboundPorts: "3888"`
		tproxy   = `sidecar.istio.io/interceptionMode: TPROXY`
	)
	lines := func(lines string) string {
		return factstest.ThreeServers + `, {name: ZOO_CFG_EXTRA, value: "` + lines + `"}`
	}
	tests := []struct{ name, annotations, image, env, want string }{
		{"without TLS", factstest.Held, "zookeeper:3.8.4", factstest.ThreeServers, ""},
		{"before fips-mode", factstest.Held, "zookeeper:3.8.4", lines("sslQuorum=true"), "yes"},
		{"since fips-mode", factstest.Held, "zookeeper:3.9.4", lines("sslQuorum=true"), "no"},
		{"unknown version", factstest.Held, "zookeeper:latest", lines("sslQuorum=true"), "unknown"},
		{"two-part version", factstest.Held, "zookeeper:3.7", lines("sslQuorum=true"), "yes"},
		{"one-part version", factstest.Held, "zookeeper:3", lines("sslQuorum=true"), "unknown"},
		{"with fips-mode", factstest.Held, "zookeeper:3.8.4", lines("sslQuorum=true fips-mode=true"), "no"},
		{"without fips-mode", factstest.Held, "zookeeper:3.9.4", lines("sslQuorum=true fips-mode=false"), "yes"},
		{"without fips-mode, by an option", factstest.Held, "zookeeper:3.9.4", lines("sslQuorum=true") + `, {name: JVMFLAGS, value: "-Dzookeeper.fips-mode=false"}`, "yes"},
		{"switched off", factstest.Held, "zookeeper:3.8.4", lines("sslQuorum=true ssl.quorum.hostnameVerification=false"), "no"},
		{"switched on", factstest.Held, "zookeeper:3.8.4", lines("sslQuorum=true ssl.quorum.hostnameVerification=true"), "yes"},
		{"disabled for inbound peers", factstest.Held, "zookeeper:3.9.4", lines("sslQuorum=true fips-mode=false ssl.quorum.clientHostnameVerification=false"), "no"},
		{"switched off by an option", factstest.Held, "zookeeper:3.8.4", lines("sslQuorum=true") + `, {name: SERVER_JVMFLAGS, value: "-Dzookeeper.ssl.quorum.hostnameVerification=false"}`, "no"},
		{"possibly disabled by an option", factstest.Held, "zookeeper:3.8.4", lines("sslQuorum=true") + `, {name: JVMFLAGS, valueFrom: {secretKeyRef: {name: s, key: k}}}`, "unknown"},
		{"ports excluded from the sidecar", excluded, "zookeeper:3.8.4", lines("sslQuorum=true"), ""},
		{"one port excluded from the sidecar", oneLeft, "zookeeper:3.8.4", lines("sslQuorum=true"), "yes"},
		{"TPROXY interception", tproxy, "zookeeper:3.8.4", lines("sslQuorum=true"), ""},
		{"no interception", "sidecar.istio.io/interceptionMode: NONE", "zookeeper:3.8.4", lines("sslQuorum=true"), ""},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := valuesOf(t, factstest.PodOf(test.annotations, factstest.ZooKeeper(test.image, test.env)), factstest.Modern)["quorum_checks_names"]; got != test.want {
				t.Errorf("quorum_checks_names is %q, want %q", got, test.want)
			}
		})
	}
}
