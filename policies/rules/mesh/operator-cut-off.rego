package sluice.mesh

# METADATA
# title: An operator cannot reach its servers
# description: |
#   Operators connect to the brokers, controllers or ZooKeeper servers that they manage. STRICT
#   mTLS rejects an operator without a sidecar, and an AuthorizationPolicy that was written for
#   clients rejects one with a sidecar.
# custom:
#   rule: mesh/operator-cut-off
#   severity: error
#   subjects: [operator, connection]
#   modes: [sidecar, ambient, none]
#   about: [strict_cluster, because]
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
#     Strimzi's Cluster Operator connects to brokers on port 9091, to controllers on 9090 (since
#     0.49), and to the agent of a node that is not ready on 8443. Without them it restarts no
#     pod, so changes are not applied and certificates expire. It also calls the REST APIs of
#     Connect and MirrorMaker 2 (8083) and of Cruise Control (9090). The Topic and User Operators
#     use 9091. Koperator uses the inter-broker listener, each node's metrics port (9020) and
#     Cruise Control (8090). Pravega's operator uses ZooKeeper's client port.
#     A sidecar does not accept Kafka's own TLS in place of the mesh's mTLS.
#   fix: |
#     If an AuthorizationPolicy blocks the operator, allow its service account. If STRICT mTLS
#     does, restart the operator with a sidecar, or set portLevelMtls to PERMISSIVE in a
#     PeerAuthentication that selects the servers. For Strimzi, open all three ports, 9090, 9091
#     and 8443, which keep Strimzi's own mutual TLS. None of these fixes restarts a server.
#     Never open or bypass these ports if strimzi.io/internal-cluster-security turns that off.
#
#     To have Strimzi's ports bypass the sidecars of a running cluster, keep this order, or the
#     brokers get fenced. First make the three ports PERMISSIVE, and wait until the Kafka is Ready.
#     Second, set tls.mode DISABLE for these ports in portLevelSettings of the DestinationRules
#     for NAME-kafka-brokers and NAME-kafka-bootstrap. Third, add
#     traffic.sidecar.istio.io/excludeInboundPorts: "9090,9091,8443" to the pod template of the
#     Kafka resource and of each node pool that has its own. Remove the PERMISSIVE ports only
#     after the operator has restarted all nodes.
#   versions: All versions of Strimzi, Koperator and Pravega's ZooKeeper operator.
#   source: https://github.com/strimzi/strimzi-kafka-operator/issues/3096
findings contains {
	"rule": "mesh/operator-cut-off",
	"fact": "because",
	"message": input.because,
	"advice": input.mend,
} if {
	input.client_kind == "operator"
	input.cut_off == true
}

findings contains {
	"rule": "mesh/operator-cut-off",
	"fact": "because",
	"severity": "warning",
	"message": sprintf("%s; another policy or DestinationRule may allow it, and --complete rules that out", [input.because]),
	"advice": input.mend,
} if {
	input.depends_on == "policies"
	input.client_kind == "operator"
}

findings contains {
	"rule": "mesh/operator-cut-off",
	"fact": "because",
	"severity": "info",
	"message": input.because,
	"advice": "pass the operator's Deployment and its Namespace with --context-file",
} if {
	input.depends_on == "operator"
}
