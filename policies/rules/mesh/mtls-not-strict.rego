package sluice.mesh

# METADATA
# title: Clients may connect without mTLS
# description: |
#   With PERMISSIVE, which is also the default of a mesh, pods accept plaintext beside mTLS;
#   with DISABLE they accept nothing else. On a port where Kafka or ZooKeeper has no TLS of
#   its own, anybody in the network may then connect, and nobody knows who that is.
# custom:
#   rule: mesh/mtls-not-strict
#   severity: warning
#   subjects: [broker, controller, zookeeper]
#   symptom: |
#     istio_tcp_connections_opened_total{reporter="destination",source_principal="unknown",connection_security_policy="none"} 12
#     Handling request:RequestHeader(apiKey=METADATA, apiVersion=12, clientId=orders, correlationId=1, headerVersion=2) -- MetadataRequestData(topics=null) from connection 10.244.0.8:9092-127.0.0.6:41234-3;securityProtocol:PLAINTEXT,principal:User:ANONYMOUS
#   cause: |
#     PERMISSIVE is for the time while clients move into the mesh, and is easily forgotten.
#     AuthorizationPolicies that go by identities do not stop clients without one where
#     another rule asks for less. Of a port with TLS of its own only a missing policy is
#     found, and the finding informs.
#   fix: |
#     Set mtls.mode to STRICT. Where the policy of the namespace or mesh says DISABLE, do it
#     there: clients go by that one, and pods that alone accept only mTLS would reset them. In
#     a mesh with enableAutoMtls: false, first give each Service a DestinationRule with
#     ISTIO_MUTUAL. Where there is no policy, or a PERMISSIVE one for a whole namespace or
#     mesh, a PeerAuthentication for these pods alone does as well: `sluice companions` writes
#     it, as does `sluice check --complete --fix`. For a port that clients outside of the mesh
#     need, give the listener TLS of its own, and set portLevelMtls to PERMISSIVE for that
#     port. Under Strimzi, give `sluice companions` the Kafka resource and the operator's
#     Deployment: STRICT on ports 9090, 9091 and 8443 cuts off an operator without a sidecar.
#   versions: All versions of Istio.
#   source: https://istio.io/latest/docs/concepts/security/#peer-authentication
findings contains {
	"rule": "mesh/mtls-not-strict",
	"fact": "plain_mtls",
	"message": sprintf("port %d of %s accepts plaintext, and has no TLS of its own", [input.plain_port, input.container]),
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
	"message": sprintf("port %d of %s accepts plaintext: no PeerAuthentication says STRICT", [input.plain_port, input.container]),
	"fix": {"set": false},
} if {
	input.lacks_peer_authentication == true
	input.plain_mtls == "unknown"
}

findings contains {
	"rule": "mesh/mtls-not-strict",
	"fact": "lacks_peer_authentication",
	"severity": "info",
	"message": sprintf("%s may accept clients without mTLS: no PeerAuthentication says STRICT", [input.container]),
	"fix": {"set": false},
} if {
	input.lacks_peer_authentication == true
	input.plain_mtls == ""
}
