package sluice.identity

# METADATA
# title: Brokers and controllers have different authorization settings
# description: |
#   Brokers forward requests that create topics, alter configs or change ACLs to the
#   controllers, which authorize them. Both need the same authorizer, principal builder and
#   super users.
# custom:
#   rule: identity/controllers-disagree
#   severity: error
#   subjects: [broker]
#   modes: [sidecar, ambient, none]
#   about: [disagreement]
#   symptom: |
#     org.apache.kafka.common.errors.SecurityDisabledException: No Authorizer is configured.
#     org.apache.kafka.common.errors.TopicAuthorizationException: Authorization failed.
#   signs:
#     - 'TopicAuthorizationException: Authorization failed'
#   cause: |
#     The settings were only added to the broker config. If the controllers have no authorizer,
#     any client that reaches a broker can delete topics. A super user that is only listed on
#     the brokers can read and write everything but cannot create anything.
#   fix: |
#     Set the same authorizer.class.name, principal.builder.class,
#     allow.everyone.if.no.acl.found and super.users in both StatefulSets.
#   versions: All Kafka versions, in KRaft mode with dedicated controllers.
#   source: https://kafka.apache.org/documentation/#security_authz
findings contains {
	"rule": "identity/controllers-disagree",
	"fact": "disagreement",
	"message": sprintf("%s differs from the controllers in StatefulSet %s, which authorize changes to topics, configs and ACLs", [input.disagreement, input.controllers]),
} if {
	input.controllers_disagree == true
}
