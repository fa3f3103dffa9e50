package sluice.security

# METADATA
# title: Pod Security admission rejects this pod
# description: |
#   The namespace enforces the restricted Pod Security Standard. Kubernetes accepts the
#   StatefulSet or Deployment but rejects its pods.
# custom:
#   rule: security/refused-by-pod-security
#   severity: error
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar, ambient, none]
#   about: [pod_security_breach]
#   symptom: |
#     Error creating: pods "kafka-0" is forbidden: violates PodSecurity "restricted:latest"
#   signs:
#     - 'is forbidden: violates PodSecurity'
#   cause: |
#     The restricted level requires runAsNonRoot: true, allowPrivilegeEscalation: false,
#     dropping ALL capabilities, and a seccompProfile for every container, including init
#     containers. The level is set by the namespace label pod-security.kubernetes.io/enforce.
#   fix: |
#     Set all four in each container's securityContext. runAsNonRoot and seccompProfile can also
#     be set in the pod's securityContext.
#   versions: Kubernetes 1.25 and later.
#   source: https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted
findings contains {
	"rule": "security/refused-by-pod-security",
	"fact": "pod_security_breach",
	"message": sprintf("Pod Security admission rejects this pod: %s", [input.pod_security_breach]),
} if {
	input.pod_security == "restricted"
	input.pod_security_breach != ""
}
