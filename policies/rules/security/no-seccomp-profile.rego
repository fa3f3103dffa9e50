package sluice.security

# METADATA
# title: The container has no seccomp profile
# description: The container is otherwise hardened, but can still make any system call.
# custom:
#   rule: security/no-seccomp-profile
#   severity: info
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     Warning: would violate PodSecurity "restricted:latest": seccompProfile (pod or container "kafka" must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")
#   signs:
#     - 'would violate PodSecurity ...seccompProfile'
#   cause: |
#     Container runtimes ship a default seccomp profile, but the kubelet only applies it
#     automatically with seccompDefault, which is off by default. The rule ignores containers
#     that have no hardening settings at all.
#   fix: |
#     Set spec.securityContext.seccompProfile.type to RuntimeDefault, which applies to all
#     containers in the pod. The JVM works with this profile.
#   versions: Kubernetes 1.19 and later.
#   source: https://kubernetes.io/docs/tutorials/security/seccomp/
findings contains {
	"rule": "security/no-seccomp-profile",
	"fact": "seccomp",
	"message": sprintf("%s can make any system call: it has no seccomp profile", [input.container]),
	"fix": {"set": "RuntimeDefault"},
} if {
	input.seccomp == ""
	input.hardened == true
	input.privileged == false
	input.pod_security != "restricted"
}
