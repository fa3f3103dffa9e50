package sluice.mesh

# METADATA
# title: A Strimzi cluster lacks its Istio objects
# description: |
#   Strimzi creates Services, NetworkPolicies and a PodDisruptionBudget, but no Istio objects.
#   Without them the nodes accept plaintext, any pod in the mesh can connect, and clients of the
#   headless Service may not use mTLS. Only `sluice check --complete` reports this.
# custom:
#   rule: mesh/strimzi-objects-missing
#   severity: info
#   subjects: [strimzi-companion]
#   modes: [sidecar, ambient, none]
#   about: [lacks_companion]
#   since: "0.2"
#   proves: risk
#   symptom: |
#     istio_tcp_connections_opened_total{reporter="destination",source_principal="unknown",connection_security_policy="none"} 3
#   cause: |
#     A mesh is PERMISSIVE and allows every connection until policies say otherwise. A sidecar
#     that learns of a headless Service before it has endpoints sends plaintext to its pods.
#   fix: |
#     Run `sluice companions` on the Kafka resource, its node pools, its clients and the Cluster
#     Operator's Deployment, or `sluice check --complete --fix`. All pods of the cluster must
#     already run in the mesh, with sidecars or in ambient mode. The objects take effect without
#     a restart.
#   versions: All versions of Strimzi and Istio.
#   source: https://istio.io/latest/docs/concepts/security/#peer-authentication
findings contains {
	"rule": "mesh/strimzi-objects-missing",
	"fact": "lacks_companion",
	"message": sprintf("%s %s is missing, and Strimzi does not create it", [input.companion_kind, input.companion]),
	"fix": {"set": false},
} if {
	input.subject == "strimzi-companion"
	input.lacks_companion == true
}
