package sluice.acl

# METADATA
# title: Strimzi deletes the ACLs of service accounts
# description: |
#   The cluster has mesh identity, or an annotation requests it. Its User Operator deletes the
#   ACLs of every user without a KafkaUser, and a KafkaUser cannot be named after a SPIFFE ID.
#   Clients lose their permissions within two minutes. It is a warning if the Strimzi version or
#   the ignore pattern is unknown, or if sluice inject has yet to set the pattern. It is also a
#   warning for a listener for service account tokens, whose pattern is system:serviceaccount:.*.
# custom:
#   rule: acl/deleted-by-user-operator
#   severity: error
#   subjects: [strimzi-entity-operator]
#   modes: [sidecar, ambient, none]
#   since: "0.1"
#   symptom: |
#     Principal = User:spiffe://cluster.local/ns/shop/sa/checkout is Denied operation = READ from host = 127.0.0.6 on resource = Topic:LITERAL:orders
#   cause: |
#     The operator compares the users of all ACLs with the KafkaUsers at every reconciliation, by
#     default every 120 seconds. It only skips users that STRIMZI_IGNORED_USERS_PATTERN matches.
#   fix: |
#     Set STRIMZI_IGNORED_USERS_PATTERN to spiffe://.* in
#     spec.entityOperator.template.userOperatorContainer.env. The pattern has to match the whole
#     name, without User:. Apply that before you change a listener, wait for the Entity Operator
#     to restart, and then write the ACLs again.
#   versions: Strimzi. The variable exists since 0.48; older versions always delete these ACLs.
#   source: https://github.com/strimzi/proposals/pull/164
findings contains {
	"rule": "acl/deleted-by-user-operator",
	"fact": "deletes_mesh_acls",
	"message": input.acl_risk_detail,
	"advice": input.acl_risk_remedy,
	"fix": {"fact": "ignored_users", "add": {"name": "STRIMZI_IGNORED_USERS_PATTERN", "value": "spiffe://.*"}},
} if {
	input.acl_risk == "pattern"
	input.ignored_users_set == false
}

findings contains {
	"rule": "acl/deleted-by-user-operator",
	"fact": "deletes_mesh_acls",
	"message": input.acl_risk_detail,
	"advice": input.acl_risk_remedy,
	"fix": {"fact": "ignored_users", "set": trim_prefix(sprintf("%s|spiffe://.*", [input.ignored_users]), "|")},
} if {
	input.acl_risk == "pattern"
	input.ignored_users_set == true
}

findings contains {
	"rule": "acl/deleted-by-user-operator",
	"fact": "deletes_mesh_acls",
	"message": input.acl_risk_detail,
	"advice": input.acl_risk_remedy,
} if {
	input.acl_risk == "certain"
}

findings contains {
	"rule": "acl/deleted-by-user-operator",
	"fact": "deletes_mesh_acls",
	"severity": "warning",
	"message": input.acl_risk_detail,
	"advice": input.acl_risk_remedy,
} if {
	input.acl_risk == "possible"
}
