package sluice.security

# METADATA
# title: The pod shares the node's PID or IPC namespace
# description: |
#   With hostPID or hostIPC, a pod can inspect and interfere with other processes on its node,
#   including other pods' sidecars and their keys.
# custom:
#   rule: security/shared-host-namespace
#   severity: warning
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar, ambient, none]
#   about: [host_namespace]
#   symptom: |
#     violates PodSecurity "baseline:latest": host namespaces (hostPID=true)
#   signs:
#     - 'violates PodSecurity ...host namespaces'
#   cause: Kafka and ZooKeeper need neither setting.
#   fix: Remove hostPID and hostIPC from the pod spec.
#   versions: All versions.
#   source: https://kubernetes.io/docs/concepts/security/pod-security-standards/
findings contains {
	"rule": "security/shared-host-namespace",
	"fact": "host_namespace",
	"message": sprintf("%s lets this pod see all processes on its node", [input.host_namespace]),
	"fix": {"set": null},
} if {
	input.host_namespace == "hostPID"
}

findings contains {
	"rule": "security/shared-host-namespace",
	"fact": "host_namespace",
	"message": sprintf("%s lets this pod access the node's shared memory", [input.host_namespace]),
	"fix": {"set": null},
} if {
	input.host_namespace == "hostIPC"
}
