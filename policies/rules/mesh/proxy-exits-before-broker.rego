package sluice.mesh

# METADATA
# title: istio-proxy may exit before the broker has shut down
# description: |
#   On SIGTERM, a broker needs the network to transfer partition leadership. A classic sidecar
#   receives SIGTERM at the same time and exits after a fixed delay.
# custom:
#   rule: mesh/proxy-exits-before-broker
#   severity: warning
#   subjects: [broker, controller]
#   modes: [sidecar]
#   symptom: |
#     Timed out waiting for the controller to approve controlled shutdown
#     Proceeding to do an unclean shutdown as all the controlled shutdown attempts failed  (Kafka before 4.0)
#   signs:
#     - 'Timed out waiting for the controller to approve controlled shutdown'
#     - 'Proceeding to do an unclean shutdown as all the controlled shutdown attempts failed'
#   cause: |
#     istio-proxy drains for terminationDrainDuration, five seconds by default, and then closes
#     all connections. A ZooKeeper-mode broker tries three times and shuts down uncleanly. A
#     KRaft broker waits for five minutes, which exceeds typical grace periods, and is killed.
#     The exit code is 143 in both cases, so only the log shows the problem. A native sidecar
#     runs until the application exits. Native sidecars are the default from Istio 1.27 on
#     Kubernetes 1.33.
#   fix: |
#     Annotate the pod with proxy.istio.io/config:
#     '{"proxyMetadata": {"EXIT_ON_ZERO_ACTIVE_CONNECTIONS": "true"}}', set
#     terminationDrainDuration there to the pod's terminationGracePeriodSeconds, or use
#     native sidecars.
#   versions: >-
#     All Kafka versions, with classic sidecars. EXIT_ON_ZERO_ACTIVE_CONNECTIONS requires Istio
#     1.12 or later.
#   source: https://istio.io/latest/news/releases/1.12.x/announcing-1.12/change-notes/
findings contains {
	"rule": "mesh/proxy-exits-before-broker",
	"fact": "proxy_outlives_app",
	"message": sprintf("istio-proxy exits %d s after SIGTERM, but %s may need longer to shut down cleanly", [input.proxy_drain_seconds, input.container]),
} if {
	input.proxy_outlives_app == false
	input.sidecar == "classic"
	input.proxy_config != "malformed"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/proxy-exits-before-broker",
	"fact": "proxy_outlives_app",
	"severity": "info",
	"message": sprintf("unless it is a native sidecar, istio-proxy exits %d s after SIGTERM, but %s may need longer to shut down cleanly", [input.proxy_drain_seconds, input.container]),
} if {
	input.proxy_outlives_app == false
	input.sidecar == "unknown"
	input.proxy_config != "malformed"
	input.in_mesh != "no"
}
