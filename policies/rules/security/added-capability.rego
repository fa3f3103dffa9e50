package sluice.security

# METADATA
# title: The container adds Linux capabilities
# description: |
#   Kafka and ZooKeeper need no capabilities, and this one is not allowed by the Baseline Pod
#   Security Standard. With NET_ADMIN or NET_RAW, the process can also bypass istio-proxy.
# custom:
#   rule: security/added-capability
#   severity: warning
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar, ambient, none]
#   about: [capability]
#   symptom: |
#     violates PodSecurity "baseline:latest": non-default capabilities (container "kafka" must not include "SYS_ADMIN" in securityContext.capabilities.add)
#   signs:
#     - 'violates PodSecurity ...non-default capabilities'
#   cause: IPC_LOCK and SYS_RESOURCE are often copied from the documentation of other databases.
#   fix: Remove it from securityContext.capabilities.add, and drop ALL.
#   versions: All versions.
#   source: https://kubernetes.io/docs/concepts/security/pod-security-standards/
findings contains {
	"rule": "security/added-capability",
	"fact": "capability",
	"message": sprintf("%s adds the capability %s, which it does not need", [input.container, input.capability]),
	"fix": {"set": null},
} if {
	input.privileged == false
	input.capability != ""
}
