package sluice.versions

# METADATA
# title: A quota callback triggers KAFKA-20746 on this Kafka version
# description: |
#   With any client.quota.callback.class, nodes log a metadata publishing fault and raise their
#   metadata error count when a broker restarts. Sluice's settings identity.clients and
#   identity.limits both configure such a callback.
# custom:
#   rule: versions/quota-callback-fault
#   severity: warning
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   since: "0.2"
#   proves: risk
#   symptom: |
#     ERROR Encountered metadata publishing fault: Uncaught exception while publishing dynamic topic or cluster changes from MetadataDelta up to 412
#   signs:
#     - 'Uncaught exception while publishing dynamic topic or cluster changes'
#   cause: |
#     Kafka builds a view of the cluster for the callback, and throws a NullPointerException if
#     a partition has a replica on a fenced broker. Sluice's callback does not use that view,
#     so its limits keep working, but alerts on metadata errors fire.
#   fix: |
#     Upgrade to Kafka 4.2.2, 4.3.2, or 4.4.0 or later. Until then, expect these errors during
#     rolling restarts, or remove the callback.
#   versions: Kafka 4.0.0 to 4.2.1, 4.3.0 and 4.3.1. A tag without Kafka's patch version, such as Confluent's, counts as patch 0.
#   source: https://issues.apache.org/jira/browse/KAFKA-20746
findings contains {
	"rule": "versions/quota-callback-fault",
	"fact": "quota_callback_faults",
	"message": sprintf("with a client quota callback, Kafka %s logs metadata publishing faults when a broker restarts (KAFKA-20746)", [input.kafka_version]),
} if {
	input.quota_callback_faults == "yes"
}
