package sluice.security

# METADATA
# title: The container has no memory limit
# description: |
#   The container specifies memory or CPU resources but no memory limit, so it can use all of
#   the node's memory.
# custom:
#   rule: security/no-memory-limit
#   severity: info
#   subjects: [broker, controller, zookeeper]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     The node was low on resource: memory. Threshold quantity: 100Mi, available: 88Mi.
#     Out of memory: Killed process (java)
#   cause: |
#     The heap is bounded, but buffers, threads and mapped files are not. When the node runs out
#     of memory, the OOM killer may pick another process, such as another pod's istio-proxy. The
#     rule ignores containers that specify no resources, because a LimitRange often sets them.
#   fix: |
#     Set resources.limits.memory to about twice the heap size. Avoid a CPU limit, which
#     throttles a broker at peak load.
#   versions: All versions.
#   source: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
findings contains {
	"rule": "security/no-memory-limit",
	"fact": "memory_unbounded",
	"message": sprintf("%s has no memory limit and can use all of the node's memory", [input.container]),
} if {
	input.memory_unbounded == true
	input.heap_is_share == false
}
