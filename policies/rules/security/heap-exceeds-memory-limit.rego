package sluice.security

# METADATA
# title: The heap is at least as large as the memory limit
# description: |
#   A JVM uses more memory than its heap. Here the heap alone can reach the container's memory
#   limit, at which point the container is OOM-killed.
# custom:
#   rule: security/heap-exceeds-memory-limit
#   severity: error
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     Last State: Terminated, Reason: OOMKilled, Exit Code: 137
#   signs:
#     - 'OOMKilled'
#   cause: |
#     Threads, buffers, classes and the page cache use memory in addition to -Xmx. The failure
#     occurs under load, often weeks after startup, and on all brokers at about the same time.
#   fix: Limit the heap to about half of the memory limit, for example -Xmx4g with a limit of 8Gi.
#   versions: All versions.
#   source: https://kafka.apache.org/documentation/#java
findings contains {
	"rule": "security/heap-exceeds-memory-limit",
	"fact": "heap_mib",
	"message": sprintf("%s will be OOM-killed when its heap fills: the maximum heap is %d MiB, and the memory limit is %d MiB", [input.container, input.heap_mib, input.memory_limit_mib]),
} if {
	input.heap_fits == "no"
}
