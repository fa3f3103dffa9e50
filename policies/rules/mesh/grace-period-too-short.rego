package sluice.mesh

# METADATA
# title: A broker may be killed before it finishes shutting down
# description: |
#   On SIGTERM, a broker transfers partition leadership, flushes its logs and exits. If that
#   takes longer than the grace period, it is killed and must recover its logs at the next
#   start.
# custom:
#   rule: mesh/grace-period-too-short
#   severity: warning
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     Recovering 120 logs from /var/lib/kafka/data since no clean shutdown file was found
#     Recovering unflushed segment 1834. 0 recovered for orders-0.
#     Exit Code:    137
#   cause: |
#     The pod's grace period is shorter than the Kubernetes default of 30 seconds. It is an
#     error if the preStop hook sleeps for the whole grace period, because the broker then has
#     no time to shut down.
#   fix: |
#     Set terminationGracePeriodSeconds to at least 120, and well above the duration of the
#     preStop hook.
#   versions: All Kafka versions.
#   source: https://kafka.apache.org/documentation/#basic_ops_restarting
findings contains {
	"rule": "mesh/grace-period-too-short",
	"fact": "grace_seconds",
	"message": sprintf("%s is killed %d s after SIGTERM, which may be too short for a clean shutdown", [input.container, input.grace_seconds]),
	"fix": {"set": 120},
} if {
	input.grace == "short"
}

findings contains {
	"rule": "mesh/grace-period-too-short",
	"fact": "pre_stop_seconds",
	"severity": "error",
	"message": sprintf("%s never shuts down cleanly: preStop sleeps for %d s, and the pod is killed after %d s", [input.container, input.pre_stop_seconds, input.grace_seconds]),
} if {
	input.grace == "spent"
}
