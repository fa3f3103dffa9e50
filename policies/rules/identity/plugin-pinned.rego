package sluice.identity

# METADATA
# title: The plugin in the manifest may be too old for this Kafka version
# description: |
#   sluice inject writes the plugin's image into the manifest, and upgrading Sluice does not
#   change it. This broker counts or limits clients on Kafka 4.4 or later, with a plugin image
#   that is not identity.image.
# custom:
#   rule: identity/plugin-pinned
#   severity: warning
#   subjects: [mesh-identity]
#   modes: [sidecar, ambient, none]
#   since: "0.2"
#   proves: risk
#   symptom: |
#     java.lang.NoClassDefFoundError: org/apache/kafka/common/utils/AppInfoParser
#   cause: |
#     Kafka 4.4 moved internal classes that early builds of the plugin load at startup. An image
#     tag does not show which build it holds.
#   fix: |
#     Upgrade Sluice before Kafka. In manifests written by sluice inject, set the image of the
#     init container or volume sluice-principal to the current one, and name the same image in
#     identity.image.
#   versions: Kafka 4.4 and later, with identity.clients or identity.limits.
#   source: https://issues.apache.org/jira/browse/KAFKA-20297
findings contains {
	"rule": "identity/plugin-pinned",
	"fact": "problem",
	"message": input.detail,
} if {
	input.problem == "plugin-pinned"
	input.impact == "possible"
}

findings contains {
	"rule": "identity/plugin-pinned",
	"fact": "problem",
	"severity": "info",
	"message": input.detail,
} if {
	input.problem == "plugin-pinned"
	input.impact == "unchecked"
}
