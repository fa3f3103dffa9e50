package sluice.quorum

# METADATA
# title: OrderedReady prevents the quorum from starting
# description: |
#   The StatefulSet starts each pod only after the previous one is ready, but a pod only
#   becomes ready once there is a quorum. After a full outage, the cluster deadlocks.
# custom:
#   rule: quorum/cold-start-in-order
#   severity: error
#   subjects: [broker, controller, zookeeper]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     Unable to register the broker because the RPC got timed out before it could be sent.
#     Error contacting service. It is probably not running.
#   cause: |
#     podManagementPolicy defaults to OrderedReady, and the first pod alone is not a majority. A
#     combined KRaft node only opens its broker ports after registering with the quorum, so
#     probes that use those ports or tools such as kafka-topics.sh depend on the quorum. So do
#     zkServer.sh status and checks of ZooKeeper's mode. ruok does not.
#   fix: |
#     Set podManagementPolicy to Parallel. The field is immutable, so delete the StatefulSet
#     with --cascade=orphan and recreate it. Alternatively, use a probe that does not need the
#     quorum: the controller port, or ruok, which ZooKeeper 3.5.3 and later only answer if it is
#     in 4lw.commands.whitelist.
#   versions: All versions.
#   source: https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#pod-management-policies
findings contains {
	"rule": "quorum/cold-start-in-order",
	"fact": "ordered_start",
	"message": sprintf("%s never becomes ready after a full outage: its probe needs a quorum, but OrderedReady blocks the other pods", [input.container]),
} if {
	input.ordered_start == true
	input.ready_needs_quorum == true
}
