package sluice.identity

# METADATA
# title: A Kafka node would lose the mesh identity that its cluster depends on
# description: |
#   The webhook denies a Kafka pod that would lose an identity listener that pods of the
#   same owner have, that requests identity in phase moved and gets none, or whose config
#   names the plugin while it has no sidecar.
# custom:
#   rule: identity/would-be-lost
#   severity: error
#   subjects: [mesh-identity]
#   modes: [sidecar, ambient, none]
#   since: "0.2"
#   proves: outage
#   symptom: |
#     admission webhook "pods.sluice.dev" denied the request: identity/would-be-lost: the node would lose mesh identity on CLIENTS:9092, which pod kafka-0 has
#   signs:
#     - 'identity/would-be-lost: the'
#   cause: |
#     A change to the pod template, its namespace, a Service, the mesh or the settings keeps
#     principal-builder from configuring the pod. The message names the reason. In plaintext
#     the node would become Ready and treat every client as User:ANONYMOUS: writes to its
#     partitions fail or, if ANONYMOUS is a super user, every client gets full access.
#   fix: |
#     Undo the change that the message names. To stop using mesh identity, go through the
#     phases moving and plaintext. To admit the pod anyway, annotate its template or its
#     namespace with sluice.dev/allow-identity-loss: "true".
#   unwaivable: A waiver would hide the finding while the webhook still denies the pod. Use the annotation sluice.dev/allow-identity-loss.
#   versions: All Kafka versions with Sluice's plugin.
#   source: https://github.com/sluice-dev/sluice/blob/main/docs/operations.md#protection-against-losing-identity
findings contains {
	"rule": "identity/would-be-lost",
	"fact": "problem",
	"message": input.detail,
	"advice": input.remedy,
} if {
	input.problem == "lost"
	input.impact == "outage"
}

findings contains {
	"rule": "identity/would-be-lost",
	"fact": "problem",
	"severity": "warning",
	"message": input.detail,
	"advice": input.remedy,
} if {
	input.problem == "lost"
	input.impact == "possible"
}
