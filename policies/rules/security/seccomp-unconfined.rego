package sluice.security

# METADATA
# title: Seccomp is disabled
# description: With the Unconfined profile, the container can make any system call.
# custom:
#   rule: security/seccomp-unconfined
#   severity: warning
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     violates PodSecurity "baseline:latest": seccompProfile (container "kafka" must not set securityContext.seccompProfile.type to "Unconfined")
#   signs:
#     - 'violates PodSecurity ...seccompProfile'
#   cause: |
#     The profile is set explicitly in the pod or the container. The JVM works with the default
#     profile.
#   fix: Set seccompProfile.type to RuntimeDefault.
#   versions: All versions.
#   source: https://kubernetes.io/docs/tutorials/security/seccomp/
findings contains {
	"rule": "security/seccomp-unconfined",
	"fact": "seccomp",
	"message": sprintf("%s can make any system call: seccomp is disabled", [input.container]),
	"fix": {"set": "RuntimeDefault"},
} if {
	input.seccomp == "Unconfined"
	input.privileged == false
}
