package sluice.security

# METADATA
# title: The container allows privilege escalation
# description: |
#   With allowPrivilegeEscalation: true, a process can gain privileges through a setuid
#   binary. Kafka and ZooKeeper do not need this.
# custom:
#   rule: security/privilege-escalation
#   severity: info
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     violates PodSecurity "restricted:latest": allowPrivilegeEscalation != false (container "kafka" must set securityContext.allowPrivilegeEscalation=false)
#   signs:
#     - 'violates PodSecurity ...allowPrivilegeEscalation != false'
#   cause: The field is explicitly set to true. The rule does not report an unset field.
#   fix: Set allowPrivilegeEscalation to false.
#   versions: All versions.
#   source: https://kubernetes.io/docs/concepts/security/pod-security-standards/
findings contains {
	"rule": "security/privilege-escalation",
	"fact": "privilege_escalation",
	"message": sprintf("%s allows privilege escalation, which it does not need", [input.container]),
	"fix": {"set": false},
} if {
	input.privilege_escalation == true
	input.privileged == false
}
