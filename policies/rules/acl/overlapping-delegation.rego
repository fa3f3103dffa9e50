package sluice.acl

# METADATA
# title: Two namespaces may grant the same Kafka names
# description: |
#   Each team can give any account access to the other's topics or groups, and the other is not
#   asked. If one of the two delegations is read-only, the severity is info.
# custom:
#   rule: acl/overlapping-delegation
#   severity: warning
#   subjects: [delegation]
#   modes: [sidecar, ambient, none]
#   about: [overlap]
#   since: "0.3"
#   proves: risk
#   symptom: |
#     Normal  Applied  rolebinding/cleanup  Kafka cluster kafka: Kafka has its ACL: User:spiffe://cluster.local/ns/billing/sa/cleanup may Delete topic shop.orders
#   cause: |
#     A name was delegated to a team that only had to read it, or one prefix starts with another,
#     as shopping.* does with shop*. Either team can then write to these topics, or delete them.
#   fix: |
#     Give each name one owner. Before you remove the other team's delegation, which revokes all
#     that was granted under it, let the owner bind that team's service accounts. To let a team
#     admit its own readers, replace the verb grant with grant-read.
#   versions: All Kafka and Kubernetes versions.
#   source: https://kubernetes.io/docs/reference/access-authn-authz/rbac/
findings contains {
	"rule": "acl/overlapping-delegation",
	"fact": "overlap",
	"message": sprintf("delegations overlap: %s", [input.overlap]),
} if {
	input.sharing == "writable"
}

findings contains {
	"rule": "acl/overlapping-delegation",
	"fact": "overlap",
	"severity": "info",
	"message": sprintf("delegations overlap, and one is read-only: %s", [input.overlap]),
} if {
	input.sharing == "read-only"
}
