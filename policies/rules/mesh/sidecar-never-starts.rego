package sluice.mesh

# METADATA
# title: A native sidecar's startup probe blocks the pod
# description: |
#   The kubelet does not start later containers until the startup probe of a native sidecar,
#   such as Kroxylicious, succeeds. In the mesh, that probe goes through istio-proxy.
# custom:
#   rule: mesh/sidecar-never-starts
#   severity: error
#   subjects: [sidecar]
#   modes: [sidecar]
#   about: [startup_port]
#   since: "0.1"
#   symptom: |
#     Startup probe failed: Get "http://10.244.0.8:9082/livez": dial tcp 10.244.0.8:9082: connect: connection refused
#   cause: |
#     Istio redirects inbound traffic to istio-proxy. A classic istio-proxy starts after all
#     init containers, including this sidecar, so the probe never gets a response. A native
#     istio-proxy is already running, but rejects the kubelet under STRICT mTLS. Istio normally
#     rewrites probes to avoid this, but it cannot rewrite those of a sidecar that a later
#     webhook adds.
#   fix: |
#     Request a native istio-proxy with the annotation sidecar.istio.io/nativeSidecar: "true",
#     and exclude the probe's port with traffic.sidecar.istio.io/excludeInboundPorts: "9082".
#     For Kroxylicious, that is the managementPort of the KroxyliciousSidecarConfig.
#   versions: Kubernetes 1.29 and later (native sidecars), with all Istio versions.
#   source: https://kubernetes.io/docs/concepts/workloads/pods/sidecar-containers/
findings contains {
	"rule": "mesh/sidecar-never-starts",
	"fact": "startup_port",
	"message": sprintf("the pod never starts: the startup probe of %s on port %d goes through istio-proxy, which starts after it", [input.container, input.startup_port]),
} if {
	input.proxy == "later"
	input.startup_port != 0
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/sidecar-never-starts",
	"fact": "startup_refused",
	"message": sprintf("the pod never starts: port %d of %s accepts only mTLS, and the kubelet has no certificate", [input.startup_port, input.container]),
} if {
	input.startup_refused == true
	input.proxy == "first"
	input.in_mesh != "no"
}
