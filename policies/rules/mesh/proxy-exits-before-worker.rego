package sluice.mesh

# METADATA
# title: istio-proxy may exit before the Connect worker has shut down
# description: |
#   On SIGTERM, a Kafka Connect worker stops its tasks, commits their offsets and leaves its
#   group. A classic sidecar receives SIGTERM at the same time and exits after a fixed delay.
# custom:
#   rule: mesh/proxy-exits-before-worker
#   severity: warning
#   subjects: [connect, mirrormaker]
#   modes: [sidecar]
#   symptom: |
#     Graceful stop of task orders-sink-0 failed.
#   signs:
#     - 'Graceful stop of task ... failed.'
#   cause: |
#     Tasks get five seconds to stop (task.shutdown.graceful.timeout.ms), the same as the
#     sidecar's default terminationDrainDuration. The final commits and the request to leave the
#     group come after that. Uncommitted records are processed again, and the group waits for
#     the worker's session to time out. A native sidecar runs until the application exits.
#     Native sidecars are the default from Istio 1.27 on Kubernetes 1.33.
#   fix: |
#     Annotate the pod with proxy.istio.io/config:
#     '{"proxyMetadata": {"EXIT_ON_ZERO_ACTIVE_CONNECTIONS": "true"}}', set
#     terminationDrainDuration there to the pod's terminationGracePeriodSeconds, or use
#     native sidecars.
#   versions: >-
#     All Kafka Connect and MirrorMaker versions, with classic sidecars.
#     EXIT_ON_ZERO_ACTIVE_CONNECTIONS requires Istio 1.12 or later.
#   source: https://kafka.apache.org/documentation/#connectconfigs_task.shutdown.graceful.timeout.ms
findings contains {
	"rule": "mesh/proxy-exits-before-worker",
	"fact": "proxy_outlives_app",
	"message": sprintf("istio-proxy exits %d s after SIGTERM, but %s may still have offsets to commit", [input.proxy_drain_seconds, input.container]),
} if {
	input.proxy_outlives_app == false
	input.sidecar == "classic"
	input.proxy_config != "malformed"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/proxy-exits-before-worker",
	"fact": "proxy_outlives_app",
	"severity": "info",
	"message": sprintf("unless it is a native sidecar, istio-proxy exits %d s after SIGTERM, but %s may still have offsets to commit", [input.proxy_drain_seconds, input.container]),
} if {
	input.proxy_outlives_app == false
	input.sidecar == "unknown"
	input.proxy_config != "malformed"
	input.in_mesh != "no"
}
