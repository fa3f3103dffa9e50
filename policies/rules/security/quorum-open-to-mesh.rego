package sluice.security

# METADATA
# title: Any pod in the mesh can join the ZooKeeper quorum
# description: |
#   The ZooKeeper servers use neither TLS nor SASL between each other. They accept any peer on
#   the quorum ports as a member, and a member can modify all data.
# custom:
#   rule: security/quorum-open-to-mesh
#   severity: info
#   subjects: [zookeeper]
#   modes: [sidecar, ambient]
#   symptom: |
#     org.apache.zookeeper.server.quorum.QuorumCnxManager$InitialMessage$InitialMessageException: Got unrecognized protocol version 5135603447292250196
#   signs:
#     - 'InitialMessageException: Got unrecognized protocol version'
#   cause: |
#     mTLS authenticates connections, but by default allows every workload in the mesh. The log
#     line appears when something other than ZooKeeper connects. Only `sluice check --complete`
#     reports this.
#   fix: |
#     Add an AuthorizationPolicy that restricts these ports to ZooKeeper's service account.
#     `sluice companions` generates it.
#   versions: All ZooKeeper and Istio versions.
#   source: https://istio.io/latest/docs/reference/config/security/authorization-policy/
findings contains {
	"rule": "security/quorum-open-to-mesh",
	"fact": "lacks_quorum_policy",
	"message": sprintf("any pod in the mesh can join the ZooKeeper quorum: no AuthorizationPolicy protects the quorum ports of %s", [input.container]),
	"fix": {"set": false},
} if {
	input.lacks_quorum_policy == true
	input.mesh_mode != "none"
}
