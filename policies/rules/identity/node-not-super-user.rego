package sluice.identity

# METADATA
# title: Nodes of one Kafka cluster are not each other's super users
# description: |
#   With mesh identity, brokers and controllers authenticate to each other by service
#   account. principal-builder adds only a node's own account to super.users, so a pool
#   under another account is denied CLUSTER_ACTION.
# custom:
#   rule: identity/node-not-super-user
#   severity: error
#   subjects: [mesh-identity]
#   modes: [sidecar, ambient, none]
#   since: "0.2"
#   proves: outage
#   symptom: |
#     Principal = User:spiffe://cluster.local/ns/kafka/sa/pool is Denied operation = CLUSTER_ACTION from host = 127.0.0.6 on resource = Cluster:LITERAL:kafka-cluster
#   signs:
#     - 'User:spiffe://... is Denied operation = CLUSTER_ACTION'
#   cause: |
#     A broker that the controllers deny cannot register, and exits. A broker that another
#     broker denies cannot replicate. Changing serviceAccountName of a running StatefulSet has
#     the same effect during the rollout.
#   fix: |
#     Run all nodes under one service account. Or add every node's principal to super.users on
#     all nodes, and restart the existing nodes before starting the new ones. If an ACL
#     already grants ClusterAction to the account, waive this rule: Sluice does not read the
#     broker's ACLs here.
#   versions: All Kafka versions with Sluice's plugin.
#   source: https://github.com/sluice-dev/sluice/blob/main/docs/identity.md#several-service-accounts
findings contains {
	"rule": "identity/node-not-super-user",
	"fact": "problem",
	"message": input.detail,
	"advice": input.remedy,
} if {
	input.problem == "super-user"
	input.impact == "outage"
}

findings contains {
	"rule": "identity/node-not-super-user",
	"fact": "problem",
	"severity": "warning",
	"message": input.detail,
	"advice": input.remedy,
} if {
	input.problem == "super-user"
	input.impact == "possible"
}
