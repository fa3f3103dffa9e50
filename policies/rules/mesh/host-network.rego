package sluice.mesh

# METADATA
# title: A pod with hostNetwork is outside the mesh
# description: |
#   Injection or ambient mode is enabled for the pod or its namespace, but Istio skips pods with
#   hostNetwork because it would have to redirect all of the node's traffic.
# custom:
#   rule: mesh/host-network
#   severity: warning
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [none]
#   symptom: |
#     java.io.IOException: Connection reset by peer
#     Connection to node 1 (/192.0.2.11:9092) could not be established. Node may not be available.
#   cause: |
#     The pod is outside the mesh regardless of its labels. Pods with STRICT mTLS reset its
#     connections, and traffic to it is unencrypted.
#   fix: |
#     Remove hostNetwork. If the pod needs it, make the exclusion explicit with the label
#     sidecar.istio.io/inject: "false", or istio.io/dataplane-mode: none in ambient mode, and let
#     its peers accept plaintext.
#   versions: All Istio versions.
#   source: https://istio.io/latest/docs/ops/deployment/application-requirements/
findings contains {
	"rule": "mesh/host-network",
	"fact": "host_network",
	"message": "Istio does not inject a sidecar into this pod because it uses hostNetwork",
} if {
	input.host_network == true
	input.injection_asked == true
	input.opted_out == false
	input.in_mesh == "no"
	input.mesh_mode != "ambient"
}

findings contains {
	"rule": "mesh/host-network",
	"fact": "host_network",
	"message": "Istio does not enroll this pod in ambient mode because it uses hostNetwork",
} if {
	input.host_network == true
	input.ambient_label == "enrolls"
	input.injection_asked == false
	input.mesh_mode == "none"
}
