package sluice.identity

# METADATA
# title: The default service account is a super user
# description: |
#   Pods that do not set serviceAccountName run as the default service account of their
#   namespace. If that account is a Kafka super user, all of these pods have full access.
# custom:
#   rule: identity/default-account-super-user
#   severity: error
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   about: [super_user_default_account]
#   symptom: |
#     [StandardAuthorizer 1] set super.users=User:spiffe://cluster.local/ns/kafka/sa/default, default result=DENIED
#     Principal = User:spiffe://cluster.local/ns/kafka/sa/default is Allowed operation = CREATE from host = 127.0.0.6 on resource = Cluster:LITERAL:kafka-cluster for request = CreateTopics with resourceRefCount = 1 based on rule SuperUser
#     principal = User:spiffe://cluster.local/ns/kafka/sa/default is a super user, allowing operation without checking acls.
#   signs:
#     - 'set super.users=...User:spiffe://.../sa/default'
#     - 'Principal = User:spiffe://.../sa/default is Allowed ... based on rule SuperUser'
#     - 'principal = User:spiffe://.../sa/default is a super user, allowing operation without checking acls'
#   cause: |
#     The mesh authenticates service accounts, not pods. To the broker, a debug pod, a Job and a
#     web application that use the default account are the same principal.
#   fix: |
#     Set serviceAccountName in the broker pods to a dedicated service account. Add it to
#     super.users, and then remove this entry.
#   versions: >-
#     All Kafka versions. The first two log lines are from StandardAuthorizer (KRaft), the last
#     from AclAuthorizer (ZooKeeper, up to Kafka 3.9).
#   source: https://istio.io/latest/docs/concepts/security/#istio-identity
findings contains {
	"rule": "identity/default-account-super-user",
	"fact": "super_user_default_account",
	"message": sprintf("%s is a super user: every pod in that namespace without a dedicated service account has full access", [input.super_user_default_account]),
} if {
	input.super_users == "known"
	input.super_user_default_account != ""
	input.authorizer != ""
}
