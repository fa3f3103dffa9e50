package sluice.mesh

# METADATA
# title: Koperator keeps replacing pods that Istio patches
# description: |
#   Istio's injector overwrites a field that Koperator sets and compares. Koperator deletes the
#   pod, the new pod differs again, and the KafkaCluster stays in ClusterRollingUpgrading.
# custom:
#   rule: mesh/operator-replaces-pods
#   severity: error
#   subjects: [broker, controller]
#   modes: [sidecar]
#   since: "0.3"
#   proves: outage
#   symptom: |
#     {"level":"debug","msg":"kafka pod resource diffs","patch":"{\"spec\":{\"$setElementOrder/containers\":[{\"name\":\"kafka\"}],\"containers\":[{\"name\":\"kafka\",\"readinessProbe\":{\"tcpSocket\":{\"port\":29093}}}]}}"}
#     {"level":"debug","msg":"kafka pod resource diffs","patch":"{\"metadata\":{\"annotations\":{\"prometheus.io/port\":\"9020\"}}}"}
#   signs:
#     - 'kafka pod resource diffs...\"name\":\"kafka\",\"readinessProbe\":{\"tcpSocket\"'
#     - 'kafka pod resource diffs...patch":"{\"metadata\":{\"annotations\":{\"prometheus.io/'
#   cause: |
#     Istio rewrites tcpSocket, httpGet and grpc probes, and Koperator gives each KRaft controller
#     a tcpSocket probe that no field can change. Istio also replaces the annotations
#     prometheus.io/port and prometheus.io/path, which Koperator's samples set.
#   fix: |
#     Run `sluice inject` on the KafkaCluster. It adds sidecar.istio.io/rewriteAppHTTPProbers: "false"
#     or prometheus.istio.io/merge-metrics: "false" to brokerAnnotations. Both have a cost; see
#     docs/other-operators.md.
#   versions: Koperator with sidecars, on all Istio versions. Before 1.12, tcpSocket probes are not rewritten.
#   source: https://istio.io/latest/docs/ops/configuration/mesh/app-health-check/
findings contains {
	"rule": "mesh/operator-replaces-pods",
	"fact": "overwritten_probe",
	"message": sprintf("Istio rewrites %s, so Koperator keeps replacing the pods", [input.overwritten_probe]),
	"advice": "Run sluice inject on the KafkaCluster, or add sidecar.istio.io/rewriteAppHTTPProbers: \"false\" to its brokerAnnotations.",
} if {
	input.pod_compared == true
	input.overwritten_probe != ""
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/operator-replaces-pods",
	"fact": "overwritten_scrape",
	"message": sprintf("Istio rewrites %s, so Koperator keeps replacing the pods", [input.overwritten_scrape]),
	"advice": "Run sluice inject on the KafkaCluster, or add prometheus.istio.io/merge-metrics: \"false\" to its brokerAnnotations.",
} if {
	input.pod_compared == true
	input.overwritten_scrape != ""
	input.in_mesh != "no"
}
