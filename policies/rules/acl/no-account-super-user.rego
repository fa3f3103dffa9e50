package sluice.acl

# METADATA
# title: Roles are in use, but no service account is a super user
# description: |
#   The nodes of an operator's Kafka cluster do not authenticate as a service account, so mesh
#   identity makes none a super user. Without one, --live is denied, and so is the Roles controller
#   until another administrator writes its ACLs.
# custom:
#   rule: acl/no-account-super-user
#   severity: warning
#   subjects: [roles-cluster]
#   modes: [sidecar, ambient, none]
#   since: "0.3"
#   proves: risk
#   symptom: |
#     no service account is a super user: run sluice inject --super-user NAMESPACE/SERVICE-ACCOUNT on the operator's resource
#   signs:
#     - 'no service account is a super user: run sluice inject'
#   cause: |
#     Sluice adds a super user only on request. The rule applies if the setting roles.namespaces
#     lists the cluster's namespace, or that namespace has a Role with Kafka rules.
#   fix: |
#     Run sluice inject --super-user sluice-system/sluice-rbac-sync on the resource, and apply it.
#     That is the controller's account; with another one, also run sluice acl allow-controller
#     --live. If you administer Kafka with a certificate or a password, waive the rule.
#   versions: Strimzi and Koperator, with mesh identity.
#   source: https://kafka.apache.org/documentation/#security_authz
findings contains {
	"rule": "acl/no-account-super-user",
	"fact": "account_super_user",
	"message": "no service account is a super user, so --live cannot write ACLs, including those that the Roles controller needs",
} if {
	input.account_super_user == "no"
}
