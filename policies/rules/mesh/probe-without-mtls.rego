package sluice.mesh

# METADATA
# title: A probe fails because the kubelet has no mesh certificate
# description: |
#   The kubelet is outside the mesh. Its probes to a port that accepts only mTLS are reset,
#   unless Istio rewrites them to go through the sidecar agent.
# custom:
#   rule: mesh/probe-without-mtls
#   severity: error
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar]
#   about: [refused_probe]
#   since: "0.1"
#   symptom: |
#     Liveness probe failed: Get "http://10.244.0.8:8080/commands/ruok": read tcp 10.244.0.1:41234->10.244.0.8:8080: read: connection reset by peer
#   signs:
#     - 'probe failed: Get ...: connection reset by peer'
#   cause: |
#     Istio rewrites httpGet and grpc probes and hooks by default. The annotation
#     sidecar.istio.io/rewriteAppHTTPProbers: "false" or the injector's values disable this. The
#     pod then never becomes ready, or restarts repeatedly.
#   fix: |
#     Remove the annotation, or set it to "true" if the injector's values disable rewriting.
#     Alternatively, set the port to PERMISSIVE in portLevelMtls of a PeerAuthentication that
#     selects the pods. Koperator's nodes need the annotation, so use that or an exec probe there.
#   versions: All Istio versions.
#   source: https://istio.io/latest/docs/ops/configuration/mesh/app-health-check/
findings contains {
	"rule": "mesh/probe-without-mtls",
	"fact": "refused_probe",
	"message": sprintf("this %s always fails: port %d accepts only mTLS, and the kubelet has no certificate", [input.refused_probe, input.refused_probe_port]),
} if {
	input.rewrites_probes == false
	input.pod_compared == false
	input.refused_probe != ""
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/probe-without-mtls",
	"fact": "refused_probe",
	"message": sprintf("this %s always fails: port %d accepts only mTLS, and the kubelet has no certificate", [input.refused_probe, input.refused_probe_port]),
	"advice": "Use an exec probe, or set the port to PERMISSIVE in portLevelMtls of a PeerAuthentication. If Istio rewrote the probe, the operator would keep replacing the pod.",
} if {
	input.rewrites_probes == false
	input.pod_compared == true
	input.refused_probe != ""
	input.in_mesh != "no"
}
