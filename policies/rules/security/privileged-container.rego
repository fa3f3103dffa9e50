package sluice.security

# METADATA
# title: The container is privileged
# description: |
#   A privileged container has full access to its node. An attacker who compromises this
#   server controls the node, including the volumes and certificates of all its pods.
# custom:
#   rule: security/privileged-container
#   severity: error
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     violates PodSecurity "baseline:latest": privileged (container "kafka" must not set securityContext.privileged=true)
#   signs:
#     - 'violates PodSecurity ...must not set securityContext.privileged=true'
#   cause: |
#     Kafka and ZooKeeper do not need privileges. Settings such as vm.max_map_count belong on
#     the node.
#   fix: |
#     Remove securityContext.privileged. Set sysctls on the node or in
#     spec.securityContext.sysctls.
#   versions: All versions.
#   source: https://kubernetes.io/docs/concepts/security/pod-security-standards/
findings contains {
	"rule": "security/privileged-container",
	"fact": "privileged",
	"message": sprintf("%s is privileged: compromising it gives access to the whole node", [input.container]),
} if {
	input.privileged == true
}
