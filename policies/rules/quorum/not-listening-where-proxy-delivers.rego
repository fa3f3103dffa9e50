package sluice.quorum

# METADATA
# title: Quorum ports are not bound to the address that istio-proxy forwards to
# description: |
#   ZooKeeper binds its quorum and election ports to the address of its own server entry, and
#   a KRaft controller binds to its listener's host. Both resolve to the pod IP, so a sidecar
#   that forwards to localhost cannot reach them.
# custom:
#   rule: quorum/not-listening-where-proxy-delivers
#   severity: error
#   subjects: [broker, controller, zookeeper]
#   modes: [sidecar]
#   symptom: |
#     Connection broken for id 1, my id = 2
#     java.io.EOFException
#     at org.apache.zookeeper.server.quorum.QuorumCnxManager$RecvWorker.run(QuorumCnxManager.java:1393)
#     "- - -" 0 UF,URX - - "-" 0 0 0 - "-" "-" "-" "-" "127.0.0.1:3888" inbound|3888|| - 10.244.0.8:3888 10.244.0.7:41234 - -
#   cause: |
#     Istio forwards to localhost before 1.10, with meshConfig.inboundTrafficPolicy.mode
#     LOCALHOST, and for ports whose Sidecar resource sets defaultEndpoint to 127.0.0.1. The
#     peer's sidecar still accepts the connection, so the log shows a broken connection instead
#     of a refused one, and the quorum never forms. It is a warning if the mesh's forwarding
#     mode is unknown.
#   fix: |
#     For ZooKeeper, set quorumListenOnAllIPs=true, and do not use server.N=0.0.0.0. For KRaft,
#     omit the host from the controller listener, as in CONTROLLER://:9093.
#   versions: ZooKeeper 3.4.6 and later and all KRaft versions, in meshes that forward to localhost.
#   source: https://github.com/istio/istio/issues/19280
findings contains {
	"rule": "quorum/not-listening-where-proxy-delivers",
	"fact": "quorum_listens_on_all",
	"message": sprintf("the quorum ports of %s are bound only to the pod IP, but istio-proxy forwards to localhost, so peers cannot connect", [input.container]),
} if {
	input.quorum_listens_on_all == "no"
	input.inbound_delivery == "localhost"
	input.in_mesh != "no"
}

findings contains {
	"rule": "quorum/not-listening-where-proxy-delivers",
	"fact": "quorum_listens_on_all",
	"severity": "warning",
	"message": sprintf("the quorum ports of %s are bound only to the pod IP; if the mesh forwards to localhost, peers cannot connect", [input.container]),
} if {
	input.quorum_listens_on_all == "no"
	input.inbound_delivery == "unknown"
	input.in_mesh != "no"
}
