package sluice.identity

# METADATA
# title: User:ANONYMOUS is a super user
# description: |
#   Kafka treats every unauthenticated client as User:ANONYMOUS. Behind istio-proxy, that
#   includes all clients of a plaintext listener. As super users, they bypass all ACLs.
# custom:
#   rule: identity/anonymous-super-user
#   severity: error
#   subjects: [broker, controller, strimzi-super-user]
#   modes: [sidecar, ambient, none]
#   about: [super_users_anonymous]
#   symptom: |
#     [StandardAuthorizer 1] set super.users=User:ANONYMOUS, default result=DENIED
#     Principal = User:ANONYMOUS is Allowed operation = WRITE from host = 127.0.0.6 on resource = Topic:LITERAL:orders for request = Produce with resourceRefCount = 1 based on rule SuperUser
#     principal = User:ANONYMOUS is a super user, allowing operation without checking acls.
#   signs:
#     - 'set super.users=...User:ANONYMOUS'
#     - 'Principal = User:ANONYMOUS is Allowed ... based on rule SuperUser'
#     - 'principal = User:ANONYMOUS is a super user, allowing operation without checking acls'
#   cause: |
#     The mesh authenticates connections but does not pass the identity to the broker. Brokers
#     also see each other as User:ANONYMOUS, and they need super user permissions. Adding
#     User:ANONYMOUS to super.users lets the cluster start, but makes every client a super user.
#     Strimzi 1.3 and later add the entry themselves when the annotation
#     strimzi.io/internal-cluster-security on the Kafka resource disables authentication.
#     Otherwise Strimzi's nodes use certificates and do not need the entry, which an earlier
#     sluice inject added during a migration. The finding for a Kafka resource lists the steps
#     to remove it.
#   fix: |
#     Give the brokers an identity and add it to super.users. Remove User:ANONYMOUS only after
#     that, or the brokers will deny each other. Use mesh identity (annotate the pods with
#     sluice.dev/principal-builder: enforce), SASL, or TLS client certificates.
#   unwaivable: |
#     Any client that reaches a broker can change all ACLs, so the risk is not limited to the
#     team that would waive it.
#   versions: >-
#     All Kafka versions. The first two log lines are from StandardAuthorizer (KRaft), the last
#     from AclAuthorizer (ZooKeeper, up to Kafka 3.9).
#   source: https://kafka.apache.org/documentation/#security_authz
findings contains {
	"rule": "identity/anonymous-super-user",
	"fact": "super_users_anonymous",
	"message": "User:ANONYMOUS is a super user: every unauthenticated client has full access",
	"advice": input.anonymous_remedy,
} if {
	input.super_users_anonymous == true
	input.authorizer != ""
	input.anonymous_removable == false
}

findings contains {
	"rule": "identity/anonymous-super-user",
	"fact": "super_users_anonymous",
	"message": "User:ANONYMOUS is a super user: every unauthenticated client has full access",
	"advice": input.anonymous_remedy,
	"fix": {"set": null},
} if {
	input.anonymous_removable == true
	input.authorizer != ""
}
