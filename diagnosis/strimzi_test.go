package diagnosis

import (
	"slices"
	"testing"
)

const operatorCutOff = "mesh/operator-cut-off"

func TestStrimziOperatorFailuresNameTheCutOffRule(t *testing.T) {
	const (
		reconciliation = "Reconciliation #3(watch) Kafka(shop/orders): "
		handshake      = "org.apache.kafka.common.errors.SslAuthenticationException: SSL handshake failed"
		admin          = "ERROR NetworkClient:1 - [AdminClient clientId=adminclient-2] Connection to node -1 "
		failed         = " failed authentication due to: SSL handshake failed"
	)
	for _, line := range []string{
		admin + "(orders-c-1.orders-kafka-brokers.shop.svc/10.1.0.4:9090)" + failed,
		admin + "(orders-b-0.orders-kafka-brokers.shop.svc.cluster.local/10.1.0.5:9091)" + failed,
		admin + "(orders-kafka-bootstrap.shop.svc/10.96.0.7:9091)" + failed,
		"INFO  KafkaRoller:1 - " + reconciliation + "Will temporarily skip verifying pod orders-b-0/0 is up-to-date due to ForceableProblem: Error getting broker config: " + handshake,
		"INFO  KafkaRoller:1 - " + reconciliation + "Will temporarily skip verifying pod orders-kafka-0/0 is up-to-date due to ForceableProblem: Error getting broker config, retrying after at least 250ms",
		"    message: An error while trying to determine the active controller",
		"ForceableProblem: Error while trying to determine the cluster controller from pod orders-kafka-0",
		"WARN  KafkaQuorumCheck:1 - " + reconciliation + "Error determining the active controller",
		"WARN  KafkaAgentClient:1 - " + reconciliation + "Failed to get broker state",
		"java.lang.RuntimeException: Failed to send HTTP request to Kafka Agent",
		"WARN  ZookeeperLeaderFinder:1 - " + reconciliation + "ZK orders-zookeeper-0.orders-zookeeper-nodes.shop.svc:2181: failed to connect to zookeeper:",
	} {
		if got := rulesFor(line); !slices.Contains(got, operatorCutOff) {
			t.Errorf("%s\nleads to %q", line, got)
		}
	}
}

func TestTLSFailuresOfOtherClientsDoNotNameTheCutOffRule(t *testing.T) {
	const failed = " failed authentication due to: SSL handshake failed"
	for _, line := range []string{
		"[Producer clientId=producer-1] Connection to node -1 (orders-kafka-bootstrap.shop.svc/10.96.0.7:9093)" + failed,
		"[AdminClient clientId=adminclient-1] Connection to node -1 (orders-kafka-bootstrap.shop.svc/10.96.0.7:9093)" + failed,
		"[AdminClient clientId=adminclient-1] Connection to node -1 (kafka.shop.svc/10.96.0.8:9091)" + failed,
		"[RaftManager id=0] Connection to node 1 (orders-c-1.orders-kafka-brokers.shop.svc/10.1.0.4:9090)" + failed,
		"org.apache.kafka.common.errors.SslAuthenticationException: SSL handshake failed",
		"Caused by: javax.net.ssl.SSLHandshakeException: PKIX path building failed: unable to find valid certification path to requested target",
	} {
		signs := In(line)
		if len(signs) != 1 || slices.Contains(signs[0].Rules(), operatorCutOff) {
			t.Errorf("%s\nhas the signs %q, and leads to %q", line, texts(signs), rulesFor(line))
		}
	}
}
