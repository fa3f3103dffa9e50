package pods_test

import (
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
)

func TestZooKeeperPortsWithTLSAreNotPlaintext(t *testing.T) {
	const strimzi = `image: "quay.io/strimzi/kafka:0.44.0-kafka-3.8.0", args: [/opt/kafka/zookeeper_run.sh], env: [{name: ZOOKEEPER_CONFIGURATION, value: tickTime=2000}]`
	permissive := factstest.Described(t, "{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: default}, spec: {mtls: {mode: PERMISSIVE}}}")
	for container, want := range map[string]int{strimzi: 0, `image: "zookeeper:3.9.4"`: 2181} {
		if got := valuesOf(t, factstest.PodOf("", "containers: [{name: zookeeper, "+container+"}]"), permissive)["plain_port"]; got != want {
			t.Errorf("%s: plain_port is %v, want %d", container, got, want)
		}
	}
}
