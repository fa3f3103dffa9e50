package sluice.security

# METADATA
# title: The heap is sized from the node's total memory
# description: |
#   The heap is set to a percentage of available memory. Without a memory limit, the JVM uses
#   the node's total, so several servers on one node can exhaust it.
# custom:
#   rule: security/heap-without-memory-limit
#   severity: warning
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     The node was low on resource: memory. Container kafka was using ..., request is 0
#     Out of memory: Killed process (java)
#   cause: |
#     -XX:MaxRAMPercentage and MaxRAMFraction use the container's limit, or the node's memory if
#     there is none. When the node runs out of memory, the kubelet also evicts other pods. A
#     default limit from a LimitRange counts as a limit.
#   fix: |
#     Set resources.limits.memory, leaving room for buffers and the page cache, or set a fixed
#     heap with -Xmx. Brokers do not need a CPU limit.
#   versions: All versions.
#   source: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
findings contains {
	"rule": "security/heap-without-memory-limit",
	"fact": "memory_limit_mib",
	"message": sprintf("%s has no memory limit, so its heap is sized from the node's total memory", [input.container]),
} if {
	input.heap_is_share == true
	input.memory_limited == "no"
}
