package sluice.mesh

# METADATA
# title: A pod outside the mesh is in a namespace with STRICT mTLS
# description: |
#   The label sidecar.istio.io/inject: "false" excludes the pod from the mesh, or in an ambient
#   namespace istio.io/dataplane-mode: none does. The other pods in its namespace accept only mTLS.
# custom:
#   rule: mesh/opted-out-in-strict-namespace
#   severity: warning
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [none]
#   symptom: |
#     java.io.IOException: Connection reset by peer
#     EndOfStreamException: Unable to read additional data from server sessionid 0x0, likely server has closed socket
#     Connection to node -1 (kafka/10.96.12.3:9092) could not be established. Node may not be available.
#   cause: |
#     ZooKeeper servers, brokers and controllers in the namespace reset the pod's plaintext
#     connections. Traffic to the pod is unencrypted regardless of the policy. The label is
#     often an old workaround for quorums that failed to form in a mesh, which Istio 1.10 fixed.
#   fix: |
#     Remove the label or annotation. If the pod uses its own TLS and must stay outside the
#     mesh, give its peers a PeerAuthentication with portLevelMtls for the ports that it
#     connects to.
#   versions: All Istio versions.
#   source: https://istio.io/latest/blog/2021/statefulsets-made-easier/
findings contains {
	"rule": "mesh/opted-out-in-strict-namespace",
	"fact": "opted_out",
	"message": sprintf("%s has no sidecar, but the other pods in its namespace accept only mTLS", [input.container]),
} if {
	input.opted_out == true
	input.namespace_mtls == "strict"
	input.ambient_label != "opts-out"
	input.in_mesh == "no"
	input.mesh_mode != "ambient"
}

findings contains {
	"rule": "mesh/opted-out-in-strict-namespace",
	"fact": "ambient_label",
	"message": sprintf("%s opts out of ambient mode, but the other pods in its namespace accept only mTLS", [input.container]),
} if {
	input.ambient_label == "opts-out"
	input.namespace_mtls == "strict"
	input.mesh_mode == "none"
}
