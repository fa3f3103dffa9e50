package sluice.acl

# METADATA
# title: An application in another namespace can read every topic
# description: |
#   The principal can read all topics of a cluster in another namespace, including other
#   teams' topics and topics created later.
# custom:
#   rule: acl/read-all-from-another-namespace
#   severity: info
#   subjects: [acl]
#   modes: [sidecar, ambient, none]
#   about: [host]
#   symptom: |
#     Principal = User:spiffe://cluster.local/ns/shop/sa/archive is Allowed operation = READ from host = 127.0.0.6 on resource = Topic:LITERAL:payments for request = Fetch with resourceRefCount = 1 based on rule MatchingAcl(acl=StandardAcl(resourceType=TOPIC, resourceName=*, patternType=LITERAL, principal=User:spiffe://cluster.local/ns/shop/sa/archive, host=*, operation=READ, permissionType=ALLOW))
#   cause: |
#     Backup tools, mirrors and consoles need this permission. Other applications usually have
#     it because * was used as a shortcut. Anyone who can create pods or read Secrets in that
#     namespace has it too. The rule does not apply if the namespace of the application or the
#     cluster is unknown. Kafka logs the symptom only when kafka.authorizer.logger is set to
#     DEBUG.
#   fix: |
#     Grant Read only on the topics that the application consumes, or on a prefix. If it must
#     read all topics, run it in a namespace that only Kafka administrators can modify.
#   versions: All Kafka versions. The log line is from StandardAuthorizer (KRaft).
#   source: https://kafka.apache.org/documentation/#security_authz_primitives
findings contains {
	"rule": "acl/read-all-from-another-namespace",
	"fact": "resource_name",
	"message": sprintf("%s, from namespace %s, can read every topic in this cluster", [input.principal, input.other_namespace]),
} if {
	input.scope == "all"
	input.operation == "Read"
	input.resource == "topic"
	input.permission == "allow"
	input.other_namespace != ""
}
