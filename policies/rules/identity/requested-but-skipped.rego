package sluice.identity

# METADATA
# title: Mesh identity was requested but is not applied
# description: |
#   principal-builder is enforced for this Kafka node, but skips the node or one of its
#   listeners. It is an error if the node gets no identity, if the nodes would deny each other,
#   or if a listener would reject every client. Otherwise it is a warning, as it is if the
#   identity header may not reach a listener.
# custom:
#   rule: identity/requested-but-skipped
#   severity: error
#   subjects: [mesh-identity]
#   modes: [sidecar, ambient, none]
#   since: "0.2"
#   proves: outage
#   symptom: |
#     Warning: sluice identity/requested-but-skipped: mesh identity was requested but skipped: no sidecar
#   signs:
#     - 'mesh identity was requested but skipped'
#   cause: |
#     A requirement of mesh identity is not met. The message has the reason code, which sluice
#     explain describes. Clients of a skipped listener are User:ANONYMOUS, so ACLs for their
#     service accounts do not apply.
#   fix: |
#     Fix the reason in the message and restart the pods. If the node should not use mesh
#     identity, annotate its pod template with sluice.dev/principal-builder: "off".
#   versions: All Kafka versions with Sluice's plugin.
#   source: https://github.com/sluice-dev/sluice/blob/main/docs/identity.md#listeners-that-are-skipped
findings contains {
	"rule": "identity/requested-but-skipped",
	"fact": "problem",
	"message": input.detail,
	"advice": input.remedy,
} if {
	input.problem == "skipped"
	input.impact == "outage"
}

findings contains {
	"rule": "identity/requested-but-skipped",
	"fact": "problem",
	"severity": "warning",
	"message": input.detail,
	"advice": input.remedy,
} if {
	input.problem == "skipped"
	input.impact == "possible"
}

findings contains {
	"rule": "identity/requested-but-skipped",
	"fact": "problem",
	"severity": "info",
	"message": input.detail,
	"advice": input.remedy,
} if {
	input.problem == "skipped"
	input.impact == "unchecked"
}
