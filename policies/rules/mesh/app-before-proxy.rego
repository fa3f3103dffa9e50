package sluice.mesh

# METADATA
# title: The application may start before istio-proxy
# description: |
#   Istio redirects a pod's traffic to istio-proxy before any container starts. An application
#   that starts first has no network until the sidecar is ready.
# custom:
#   rule: mesh/app-before-proxy
#   severity: error
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar]
#   symptom: |
#     kafka.zookeeper.ZooKeeperClientTimeoutException: Timed out waiting for connection while in state: CONNECTING  (Kafka before 4.0)
#     Shutting down because we were unable to register with the controller quorum.
#     Cannot open channel to 3 at election address zookeeper-2.zookeeper-headless/10.244.0.9:3888
#     kafka: client has run out of available brokers to talk to
#   cause: |
#     A ZooKeeper-mode broker gives up after 18 seconds (zookeeper.connection.timeout.ms), a
#     KRaft broker after 60 (initial.broker.registration.timeout.ms), and many clients
#     immediately. ZooKeeper retries, but backs off for up to a minute between elections.
#     Reordering containers does not help, because the kubelet starts them without waiting. A
#     native sidecar is always ready first. Native sidecars are the default from Istio 1.27 on
#     Kubernetes 1.33. If the sidecar type is unknown, the severity is info: the annotation
#     fixes a classic sidecar and has no effect on a native one.
#   fix: |
#     Annotate the pod with proxy.istio.io/config: '{"holdApplicationUntilProxyStarts": true}',
#     or use native sidecars (Istio 1.27 on Kubernetes 1.33, or the annotation
#     sidecar.istio.io/nativeSidecar: "true").
#   versions: >-
#     All Kafka and ZooKeeper versions, with classic sidecars. The pod annotation requires Istio
#     1.8 or later.
#   source: https://istio.io/latest/docs/reference/config/istio.mesh.v1alpha1/#ProxyConfig
findings contains {
	"rule": "mesh/app-before-proxy",
	"fact": "hold",
	"message": sprintf("%s may start before istio-proxy is ready and have no network", [input.container]),
} if {
	input.hold == false
	input.sidecar == "classic"
	input.proxy_config != "malformed"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/app-before-proxy",
	"fact": "hold",
	"severity": "info",
	"message": sprintf("%s may start before istio-proxy unless the mesh uses native sidecars", [input.container]),
} if {
	input.hold == false
	input.sidecar == "unknown"
	input.proxy_config != "malformed"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/app-before-proxy",
	"fact": "proxy_config",
	"message": sprintf("Istio cannot parse this annotation, so %s may start before istio-proxy: %s", [input.container, input.proxy_config_error]),
} if {
	input.proxy_config == "malformed"
	input.hold == false
	input.in_mesh != "no"
}
