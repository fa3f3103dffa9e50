package sluice.mesh

# METADATA
# title: An idle HBONE tunnel keeps istio-proxy running until it is killed
# description: |
#   With EXIT_ON_ZERO_ACTIVE_CONNECTIONS, a classic sidecar exits when its last connection has
#   closed. It counts the HBONE tunnel of an ambient client as a connection, and ztunnel keeps
#   an unused tunnel for five minutes.
# custom:
#   rule: mesh/proxy-waits-for-idle-tunnel
#   severity: warning
#   subjects: [broker, controller, connect, mirrormaker, zookeeper]
#   modes: [sidecar]
#   since: "0.2"
#   proves: risk
#   symptom: |
#     There are still 1 active connections
#   cause: |
#     Kafka shuts down cleanly, but the pod stays Terminating for five minutes or until its
#     grace period ends, which delays its replacement. Sidecars accept HBONE if the mesh has
#     Istio's ambient profile. For manifests, this rule needs `--complete` and the mesh config.
#   fix: |
#     Use a native sidecar, or add an EnvoyFilter that closes a tunnel five seconds after its
#     last connection. It never closes an open connection, even a silent one. With mesh
#     identity ports, the chart creates it for the pods that shutdown-order has labeled, so restart
#     older pods. Otherwise set `shutdownOrder.closeIdleTunnels=true` for the whole mesh, or let
#     `sluice companions` generate it for one workload. These two make the ambient clients of
#     running pods reconnect once.
#   versions: Classic sidecars that accept HBONE.
#   source: https://github.com/istio/istio/blob/release-1.31/pkg/envoy/agent.go
findings contains {
	"rule": "mesh/proxy-waits-for-idle-tunnel",
	"fact": "proxy_waits_for_idle_tunnel",
	"message": sprintf("after %s has shut down, istio-proxy waits for the idle tunnels of ambient clients; set the chart value shutdownOrder.closeIdleTunnels, or use a native sidecar", [input.container]),
	"fix": {"set": false},
} if {
	input.proxy_waits_for_idle_tunnel == true
	input.in_mesh != "no"
}
