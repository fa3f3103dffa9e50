package sluice.mesh

# METADATA
# title: A Koperator cluster lacks its Istio objects
# description: |
#   Koperator creates Services, but no Istio objects. Without them the nodes accept plaintext,
#   and any pod in the mesh can connect. Only `sluice check --complete` reports this.
# custom:
#   rule: mesh/koperator-objects-missing
#   severity: info
#   subjects: [koperator-companion]
#   modes: [sidecar, ambient, none]
#   about: [lacks_companion]
#   since: "0.3"
#   proves: risk
#   symptom: |
#     istio_tcp_connections_opened_total{reporter="destination",source_principal="unknown",connection_security_policy="none"} 3
#   cause: |
#     A mesh is PERMISSIVE and allows every connection until policies say otherwise.
#   fix: |
#     Run `sluice companions` on the KafkaCluster, its clients and Koperator's Deployment, or
#     `sluice check --complete --fix`. All pods of the cluster must already run in the mesh. The
#     objects take effect without a restart.
#   versions: All versions of Koperator and Istio.
#   source: https://istio.io/latest/docs/concepts/security/#peer-authentication
findings contains {
	"rule": "mesh/koperator-objects-missing",
	"fact": "lacks_companion",
	"message": sprintf("%s %s is missing, and Koperator does not create it", [input.companion_kind, input.companion]),
	"fix": {"set": false},
} if {
	input.subject == "koperator-companion"
	input.lacks_companion == true
}
