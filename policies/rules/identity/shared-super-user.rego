package sluice.identity

# METADATA
# title: Another application runs as the brokers' service account
# description: |
#   With mesh identity, the brokers' service account is a super user. Any other workload that
#   uses the same account is a super user too.
# custom:
#   rule: identity/shared-super-user
#   severity: error
#   subjects: [connect, mirrormaker, schema-registry, bridge, client]
#   modes: [sidecar, ambient]
#   about: [service_account]
#   symptom: |
#     Principal = User:spiffe://cluster.local/ns/events/sa/kafka is Allowed operation = DELETE from host = 127.0.0.6 on resource = Topic:LITERAL:orders for request = DeleteTopics with resourceRefCount = 1 based on rule SuperUser
#   signs:
#     - 'Principal = User:spiffe://... is Allowed ... on resource = Topic:... based on rule SuperUser'
#   cause: |
#     Charts that install Kafka with its tools often share one service account. Those tools then
#     bypass ACLs: a connector can read, write and delete every topic. Kafka logs the symptom
#     only when kafka.authorizer.logger is set to DEBUG.
#   fix: Give this pod its own service account and grant it only the ACLs that it needs.
#   versions: All Kafka versions, with mesh identity.
#   source: https://istio.io/latest/docs/concepts/security/#istio-identity
findings contains {
	"rule": "identity/shared-super-user",
	"fact": "service_account",
	"message": sprintf("%s runs as the brokers' service account %s, which makes it a Kafka super user", [input.container, input.service_account]),
} if {
	input.shares_super_user == true
	input.in_mesh != "no"
}

findings contains {
	"rule": "identity/shared-super-user",
	"fact": "service_account",
	"message": sprintf("%s runs as the brokers' service account %s, which makes it a Kafka super user", [input.container, input.service_account]),
} if {
	input.shares_super_user == true
	input.mesh_mode == "ambient"
}
