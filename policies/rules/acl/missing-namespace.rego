package sluice.acl

# METADATA
# title: Kafka names are delegated to a namespace that does not exist
# description: |
#   The intended team cannot grant them, and anyone who later creates a namespace with that name
#   can.
# custom:
#   rule: acl/missing-namespace
#   severity: warning
#   subjects: [delegation]
#   modes: [sidecar, ambient, none]
#   since: "0.3"
#   proves: risk
#   symptom: |
#     Warning  NotDelegated  rolebinding/checkout  Kafka cluster kafka: Role shop/checkout: namespace shop may not grant topic shop.orders (Write), which belongs to namespace shpo
#   cause: |
#     The name is misspelled, or the namespace was deleted. `sluice audit` checks this, and so does
#     `sluice check` with the output of `sluice context export` as --context-file.
#   fix: |
#     Correct the subject, which is the Group system:serviceaccounts:NAMESPACE, or delete the binding.
#   versions: All Kafka and Kubernetes versions.
#   source: https://kubernetes.io/docs/reference/access-authn-authz/rbac/
findings contains {
	"rule": "acl/missing-namespace",
	"fact": "team",
	"message": sprintf("names are delegated to namespace %s, which does not exist", [input.team]),
} if {
	input.team_exists == "no"
}
