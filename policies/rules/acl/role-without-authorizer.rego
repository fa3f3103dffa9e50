package sluice.acl

# METADATA
# title: A Role is for a Kafka cluster without an authorizer
# description: |
#   The brokers reject the Role's ACLs and allow every request, so the Role restricts no client.
# custom:
#   rule: acl/role-without-authorizer
#   severity: warning
#   subjects: [kafka-rule]
#   modes: [sidecar, ambient, none]
#   about: [open_brokers]
#   since: "0.3"
#   proves: open-access
#   symptom: |
#     the broker has no authorizer, so all operations are allowed
#   signs:
#     - 'the broker has no authorizer, so all operations are allowed'
#   cause: |
#     Authorization is off by default. The rule needs the brokers among the checked or context
#     files: in the Role's namespace, or in those of the setting roles.namespaces.
#   fix: |
#     Set spec.kafka.authorization.type: simple in a Strimzi Kafka, and otherwise
#     authorizer.class.name, along with the super users that the cluster needs. Clients without ACLs
#     are then denied, so first set allow.everyone.if.no.acl.found=true on a running cluster.
#   versions: All Kafka versions.
#   source: https://kafka.apache.org/documentation/#security_authz
findings contains {
	"rule": "acl/role-without-authorizer",
	"fact": "open_brokers",
	"message": sprintf("this Role has no effect: %s has no authorizer and allows every request", [input.open_brokers]),
} if {
	input.unenforced == true
}
