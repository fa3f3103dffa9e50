package sluice.mesh

# METADATA
# title: An init container needs the network before istio-proxy starts
# description: |
#   Init containers run before a classic sidecar. Their traffic is plaintext, and with the
#   Istio CNI plugin they have no network at all.
# custom:
#   rule: mesh/init-without-network
#   severity: error
#   subjects: [dial]
#   modes: [sidecar]
#   symptom: |
#     curl: (7) Failed to connect to schema-registry port 8081: Connection refused
#     curl: (56) Recv failure: Connection reset by peer
#     Error while executing topic command : Timed out waiting for a node assignment. Call: createTopics
#     orders-7c9d6b5f4-x2x8q   0/1     Init:CrashLoopBackOff   5 (20s ago)   4m
#   cause: |
#     The CNI plugin redirects traffic before the first container runs, but istio-proxy only
#     starts after the last init container. Without the plugin, connections leave the pod as
#     plaintext and servers with STRICT mTLS reset them. Native sidecars have neither problem.
#     If the sidecar type depends on the mesh default, the severity is info.
#   fix: |
#     Annotate the pod with sidecar.istio.io/nativeSidecar: "true", which requires Kubernetes
#     1.29 or later, or move the command to the application container. An init container with
#     runAsUser: 1337 bypasses the CNI redirect, but still cannot reach a server that accepts
#     only mTLS. If the container is sluice-wait, which sluice inject writes for ambient mode,
#     remove it from the manifest: the webhook adds the right kind of wait for the sidecar.
#   versions: All Istio versions, with classic sidecars.
#   source: https://github.com/istio/cni/issues/77
findings contains {
	"rule": "mesh/init-without-network",
	"fact": "target",
	"message": sprintf("%s runs before istio-proxy and has no network to reach %s", [input.program, input.target]),
} if {
	input.refused == "no-network"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/init-without-network",
	"fact": "target",
	"message": sprintf("%s runs before istio-proxy, and %s accepts only mTLS", [input.program, input.target]),
} if {
	input.refused == "plaintext"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/init-without-network",
	"fact": "target",
	"severity": "info",
	"message": sprintf("%s may run before istio-proxy and fail to reach %s: the pod does not request a native sidecar", [input.program, input.target]),
} if {
	input.refused == "unless-native"
	input.in_mesh == "yes"
}
