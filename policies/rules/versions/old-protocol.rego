package sluice.versions

# METADATA
# title: A client setting forces an old Kafka protocol version
# description: |
#   Kafka 4 removed the produce and fetch request versions that clients before 0.11 use. Newer
#   clients also send them if their config pins such a version or disables API version
#   negotiation.
# custom:
#   rule: versions/old-protocol
#   severity: warning
#   subjects: [client-setting]
#   modes: [sidecar, ambient, none]
#   since: "0.1"
#   symptom: |
#     org.apache.kafka.common.errors.UnsupportedVersionException: Received request for api with key 11 (JoinGroup) and unsupported version 1
#     Local: Required feature not supported by broker
#     [inputs.kafka_consumer] Error in plugin: consume: EOF
#   signs:
#     - '[inputs.kafka_consumer] Error in plugin: consume: EOF'
#   cause: |
#     Go programs such as Telegraf are configured with a broker version and use that version's
#     requests. librdkafka programs such as Fluent Bit negotiate with the broker unless
#     api.version.request is false. Both settings were once needed for brokers before 0.10.
#   fix: |
#     Remove api.version.request. Set the client's Kafka version to that of your brokers, or at
#     least 2.1.0. For a producer that cannot be changed, see docs/old-producers.md.
#   versions: All clients with such a setting, connecting to Kafka 4.0 or later.
#   source: https://cwiki.apache.org/confluence/display/KAFKA/KIP-896%3A+Remove+old+client+protocol+API+versions+in+Kafka+4.0
findings contains {
	"rule": "versions/old-protocol",
	"fact": "setting",
	"message": sprintf("Kafka 4 rejects this client: %s makes it use a protocol version older than Kafka 0.11", [input.setting]),
} if {
	input.support == "refused"
	input.old_producer == false
}

findings contains {
	"rule": "versions/old-protocol",
	"fact": "setting",
	"severity": "info",
	"message": sprintf("%s makes this listed old producer use a protocol version older than Kafka 0.11: on Kafka 4 it can only produce, and only where the plugin translates its requests", [input.setting]),
} if {
	input.support == "refused"
	input.old_producer == true
}
