package sluice.mesh

# METADATA
# title: An operator cannot reach its servers
# description: |
#   Operators connect to the brokers, or to the ZooKeeper, that they look after. One without
#   istio-proxy has no certificate of the mesh, and servers with STRICT mTLS reset it.
# custom:
#   rule: mesh/operator-cut-off
#   severity: error
#   subjects: [operator]
#   symptom: |
#     [AdminClient clientId=adminclient-4] Connection to node -1 (events-main-0.events-kafka-brokers.streams.svc/10.244.0.9:9091) failed authentication due to: SSL handshake failed
#     Reconciliation #7(timer) Kafka(streams/events): Will temporarily skip verifying pod events-main-0/0 is up-to-date due to ForceableProblem: Error getting broker config: org.apache.kafka.common.errors.SslAuthenticationException: SSL handshake failed, retrying after at least 250ms
#     UnforceableProblem: An error while trying to determine the active controller
#     org.apache.kafka.common.errors.TimeoutException: Timed out waiting for a node assignment. Call: listNodes
#     could not connect to kafka brokers: events-all-broker.streams.svc.cluster.local:29092: kafka: client has run out of available brokers to talk to
#     Error doing exists check for znode /zookeeper-operator/zookeeper: Znode exists check failed for path /zookeeper-operator/zookeeper: zk: could not connect to a server
#     "- - -" 0 NR filter_chain_not_found - "-" 0 0 0 - "-" "-" "-" "-" "-" - - 10.244.0.9:9091 10.244.0.4:41234 - -
#   signs:
#     - 'Znode exists check failed for path ...: zk: could not connect to a server'
#   cause: |
#     Strimzi's operator asks each broker on port 9091 whether the others can spare it before
#     it restarts it. Without an answer it restarts nothing, so that certificates run out and
#     changes do not arrive. Koperator makes topics and users by the listener that brokers
#     have for each other, and asks there before it restarts one. Pravega's operator writes
#     the size of a cluster into ZooKeeper before it changes it. The proxy in front of a
#     server does not take Kafka's own TLS for the mesh's.
#   fix: |
#     Take the operator into the mesh. Or have the servers accept plaintext on this port, by
#     portLevelMtls in a PeerAuthentication for them. Strimzi has mutual TLS of its own there,
#     so that its ports can also bypass the proxies, in the Kafka resource:
#     spec.kafka.template.pod.metadata.annotations with
#     traffic.sidecar.istio.io/excludeInboundPorts: "9090,9091,8443". The brokers' Services
#     then need a DestinationRule with tls.mode DISABLE for these ports: without one, the
#     proxies of the other brokers put the mesh's mTLS around Kafka's.
#   versions: All versions of Strimzi, Koperator and pravega's ZooKeeper operator.
#   source: https://github.com/strimzi/strimzi-kafka-operator/issues/3096
findings contains {
	"rule": "mesh/operator-cut-off",
	"fact": "in_mesh",
	"message": sprintf("this operator has no istio-proxy, and the servers of %s accept only mTLS", [input.strict_cluster]),
} if {
	input.in_mesh == "no"
	input.strict_cluster != ""
}
