package sluice.security

# METADATA
# title: Any pod in the mesh can connect to Kafka and ZooKeeper
# description: |
#   No AuthorizationPolicy restricts access, so every pod in the mesh can reach ports that
#   only a few need.
# custom:
#   rule: security/servers-open-to-mesh
#   severity: info
#   subjects: [broker, controller, zookeeper]
#   modes: [sidecar, ambient]
#   about: [lacks_client_policy]
#   symptom: |
#     org.apache.kafka.common.network.InvalidReceiveException: Invalid receive (size = 1195725856 larger than 104857600)
#   signs:
#     - 'Invalid receive (size = 1195725856 larger than'
#   cause: |
#     mTLS authenticates connections, but by default allows every workload in the mesh. Kafka
#     ACLs only distinguish clients that the broker authenticates. The log line appears when an
#     HTTP client connects to Kafka (the size is "GET " read as an integer); the sidecar's
#     access log identifies it by source.principal. Only `sluice check --complete` reports this,
#     and only if the manifests include the clients.
#   fix: |
#     Add an AuthorizationPolicy that restricts the ports to the service accounts that need
#     them. `sluice companions` generates it in dry-run mode. Once Istio's log shows that no
#     legitimate client would be denied, remove the annotation istio.io/dry-run.
#   versions: All Istio versions.
#   source: https://istio.io/latest/docs/tasks/security/authorization/authz-dry-run/
findings contains {
	"rule": "security/servers-open-to-mesh",
	"fact": "lacks_client_policy",
	"message": sprintf("any pod in the mesh can connect to %s: no AuthorizationPolicy restricts access", [input.container]),
	"fix": {"set": false},
} if {
	input.lacks_client_policy == true
	input.mesh_mode != "none"
}
