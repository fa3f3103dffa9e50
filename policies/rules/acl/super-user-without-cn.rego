package sluice.acl

# METADATA
# title: A Strimzi super user lacks the CN= of its certificate
# description: |
#   A KafkaUser with TLS authentication has the principal User:CN=NAME. The superUsers entry
#   NAME stands for User:NAME, so it does not make this user a super user.
# custom:
#   rule: acl/super-user-without-cn
#   severity: warning
#   subjects: [strimzi-user]
#   modes: [sidecar, ambient, none]
#   about: [cluster]
#   since: "0.2"
#   proves: risk
#   symptom: |
#     Principal = User:CN=admin is Denied operation = CREATE from host = 127.0.0.6 on resource = Cluster:LITERAL:kafka-cluster
#   cause: |
#     Kafka compares super users with the whole principal, which for a client certificate is its
#     subject. Only SASL users have a bare name.
#   fix: |
#     If the user is meant to be a super user, write CN=NAME in
#     spec.kafka.authorization.superUsers. If the entry is for a SASL user of the same name,
#     rename one of the two.
#   versions: All Strimzi versions.
#   source: https://strimzi.io/docs/operators/latest/configuring.html#type-KafkaAuthorizationSimple-reference
findings contains {
	"rule": "acl/super-user-without-cn",
	"fact": "super_user_without_cn",
	"message": sprintf("this user authenticates as CN=%s, so the entry %s in the superUsers of Kafka resource %s does not apply to it", [name, name, input.cluster]),
} if {
	input.subject == "strimzi-user"
	name := input.super_user_without_cn
	name != ""
}
