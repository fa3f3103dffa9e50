package sluice.acl

# METADATA
# title: Part of a Role is withheld, because it would break Strimzi's User Operator
# description: |
#   A Role has a permission on delegation tokens or users, or the verb twophasecommit, and its
#   Kafka cluster has a User Operator. The controller and sluice acl apply do not write that ACL.
#   The rest of the Role applies.
# custom:
#   rule: acl/breaks-user-operator
#   severity: warning
#   subjects: [kafka-rule]
#   modes: [sidecar, ambient, none]
#   about: [unreadable, user_operator]
#   since: "0.3"
#   proves: risk
#   symptom: |
#     AclCache failed to update
#     java.lang.IllegalArgumentException: Invalid Resource type: DELEGATION_TOKEN
#   signs:
#     - 'IllegalArgumentException: Invalid Resource type:'
#     - 'AclCache failed to update'
#   cause: |
#     The operator loads the ACLs of all users, also of those that it is told to ignore, and fails
#     on one that a KafkaUser cannot express. It then reconciles no KafkaUser, so a deleted user
#     keeps its access. The resource '*' includes delegation tokens and users. The rule needs the
#     Kafka resource among the checked files; at admission, the binding gets an Event instead.
#   fix: |
#     List the resources: topics, groups, transactionalids and clusters. If another tool has
#     written such an ACL, sluice audit names it; remove it with kafka-acls.sh --remove.
#   versions: Strimzi, up to at least 1.2.
#   source: https://github.com/strimzi/strimzi-kafka-operator/blob/main/user-operator/src/main/java/io/strimzi/operator/user/operator/cache/AclCache.java
findings contains {
	"rule": "acl/breaks-user-operator",
	"fact": "unreadable",
	"message": sprintf("%s is withheld, because such an ACL stops the User Operator of %s", [input.unreadable, input.user_operator]),
} if {
	input.breaks_user_operator == true
}
