package sluice.mesh

# METADATA
# title: Clients can connect without mTLS
# description: |
#   In PERMISSIVE mode, Istio's default, pods accept both plaintext and mTLS. In DISABLE mode,
#   sidecars only accept plaintext, and ztunnel behaves as in PERMISSIVE mode. Unless Kafka or
#   ZooKeeper uses its own TLS on the port, anyone on the network can connect anonymously.
# custom:
#   rule: mesh/mtls-not-strict
#   severity: warning
#   subjects: [broker, controller, zookeeper]
#   modes: [sidecar, ambient]
#   about: [plain_port]
#   symptom: |
#     istio_tcp_connections_opened_total{reporter="destination",source_principal="unknown",connection_security_policy="none"} 12
#     Handling request:RequestHeader(apiKey=METADATA, apiVersion=12, clientId=orders, correlationId=1, headerVersion=2) -- MetadataRequestData(topics=null) from connection 10.244.0.8:9092-127.0.0.6:41234-3;securityProtocol:PLAINTEXT,principal:User:ANONYMOUS
#   cause: |
#     PERMISSIVE is meant for migrating clients into the mesh and is often left in place. An
#     AuthorizationPolicy that matches on identity does not stop anonymous clients if another
#     rule is less strict. For a port with its own TLS, the rule only reports a missing policy,
#     with severity info.
#   fix: |
#     Wait until all the pods are in the mesh, and then
#     set mtls.mode to STRICT. If the namespace-wide or mesh-wide policy is DISABLE, change that
#     policy: clients follow it, so making only these pods STRICT would reset their connections.
#     If the mesh has enableAutoMtls: false, first add a DestinationRule with ISTIO_MUTUAL for
#     each Service. If there is no policy, or a PERMISSIVE one for the namespace or mesh, a
#     PeerAuthentication for just these pods is enough. `sluice companions` and
#     `sluice check --complete --fix` generate it.
#
#     If clients outside the mesh need a port, enable TLS on that listener and set the port to
#     PERMISSIVE in portLevelMtls. With Strimzi, pass both the Kafka resource and the operator's
#     Deployment to `sluice companions`, because STRICT on ports 9090, 9091 and 8443 cuts off an
#     operator outside the mesh.
#   versions: All Istio versions.
#   source: https://istio.io/latest/docs/concepts/security/#peer-authentication
findings contains {
	"rule": "mesh/mtls-not-strict",
	"fact": "plain_mtls",
	"message": sprintf("port %d of %s accepts plaintext and has no TLS of its own", [input.plain_port, input.container]),
	"fix": {"fact": "lacks_peer_authentication", "set": false},
} if {
	input.plain_mtls == "permissive"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/mtls-not-strict",
	"fact": "plain_mtls",
	"severity": "error",
	"message": sprintf("port %d of %s has neither mTLS nor TLS of its own: traffic is unencrypted", [input.plain_port, input.container]),
	"fix": {"fact": "lacks_peer_authentication", "set": false},
} if {
	input.plain_mtls == "disable"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/mtls-not-strict",
	"fact": "lacks_peer_authentication",
	"message": sprintf("port %d of %s accepts plaintext: no PeerAuthentication sets STRICT", [input.plain_port, input.container]),
	"fix": {"set": false},
} if {
	input.lacks_peer_authentication == true
	input.plain_mtls == "unknown"
	input.mesh_mode != "none"
}

findings contains {
	"rule": "mesh/mtls-not-strict",
	"fact": "lacks_peer_authentication",
	"severity": "info",
	"message": sprintf("%s may accept clients without mTLS: no PeerAuthentication sets STRICT", [input.container]),
	"fix": {"set": false},
} if {
	input.lacks_peer_authentication == true
	input.plain_mtls == ""
	input.mesh_mode != "none"
}

findings contains {
	"rule": "mesh/mtls-not-strict",
	"fact": "plain_mtls",
	"message": sprintf("port %d of %s accepts plaintext and has no TLS of its own", [input.plain_port, input.container]),
	"fix": {"fact": "lacks_peer_authentication", "set": false},
} if {
	input.plain_mtls == "permissive"
	input.mesh_mode == "ambient"
}
