package sluice.identity

# METADATA
# title: User:ANONYMOUS is a super user
# description: |
#   Kafka calls every client that does not log in User:ANONYMOUS. Behind istio-proxy that is
#   everybody on a plaintext listener. As a super user each of them may do everything,
#   whatever the ACLs say.
# custom:
#   rule: identity/anonymous-super-user
#   severity: error
#   subjects: [broker, controller, strimzi-super-user]
#   symptom: |
#     [StandardAuthorizer 1] set super.users=User:ANONYMOUS, default result=DENIED
#     Principal = User:ANONYMOUS is Allowed operation = WRITE from host = 127.0.0.6 on resource = Topic:LITERAL:orders for request = Produce with resourceRefCount = 1 based on rule SuperUser
#     principal = User:ANONYMOUS is a super user, allowing operation without checking acls.
#   signs:
#     - 'set super.users=...User:ANONYMOUS'
#     - 'Principal = User:ANONYMOUS is Allowed ... based on rule SuperUser'
#     - 'principal = User:ANONYMOUS is a super user, allowing operation without checking acls'
#   cause: |
#     The mesh knows who connects, but does not tell the broker. Brokers are User:ANONYMOUS to
#     each other, too, and need the rights of a super user. Giving them to User:ANONYMOUS
#     makes the cluster start, and makes every client a super user. Strimzi 1.3 and later do
#     so by themselves where the annotation strimzi.io/internal-cluster-security of the Kafka
#     resource turns authentication off. Otherwise Strimzi's nodes have certificates and do not
#     need the entry, which an earlier sluice inject added during a migration. The finding for
#     a Kafka resource lists the steps to remove it.
#   fix: |
#     Give the brokers an identity and name that in super.users. Only then take User:ANONYMOUS
#     out, or they refuse each other. The identity can come from the mesh (annotate the pods
#     with sluice.dev/principal-builder: enforce), from SASL, or from TLS with client
#     certificates.
#   unwaivable: Whoever reaches a broker can then change everybody's rights, not only those of the team that waives this.
#   versions: |
#     All versions of Kafka. The first two lines are StandardAuthorizer's (KRaft), the last
#     one is AclAuthorizer's (ZooKeeper, up to Kafka 3.9).
#   source: https://kafka.apache.org/documentation/#security_authz
findings contains {
	"rule": "identity/anonymous-super-user",
	"fact": "super_users_anonymous",
	"message": "User:ANONYMOUS is a super user: every client that does not log in may do everything",
	"advice": input.anonymous_remedy,
} if {
	input.super_users_anonymous == true
	input.authorizer != ""
	input.anonymous_removable == false
}

findings contains {
	"rule": "identity/anonymous-super-user",
	"fact": "super_users_anonymous",
	"message": "User:ANONYMOUS is a super user: every client that does not log in may do everything",
	"advice": input.anonymous_remedy,
	"fix": {"set": null},
} if {
	input.anonymous_removable == true
	input.authorizer != ""
}
