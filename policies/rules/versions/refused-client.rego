package sluice.versions

# METADATA
# title: A client is too old for Kafka 4
# description: |
#   The image contains a Kafka client older than 2.1. Kafka 4 removed request versions that
#   such clients use.
# custom:
#   rule: versions/refused-client
#   severity: warning
#   subjects: [connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar, ambient, none]
#   since: "0.1"
#   symptom: |
#     org.apache.kafka.common.errors.NetworkException: The server disconnected before a response was received.
#     org.apache.kafka.common.errors.UnsupportedVersionException: Received request for api with key 0 (Produce) and unsupported version 2
#   cause: |
#     Clients before 0.11 can only produce and fetch with removed versions: producers are
#     disconnected, and consumers silently receive nothing. This is an error if the manifests
#     show that the brokers already run Kafka 4. Clients from 0.11 to 2.0 can still produce and
#     fetch, but are unsupported and some requests fail, such as describing ACLs. For those, the
#     severity is info.
#   fix: |
#     Upgrade the client before the brokers. Clients from 2.1 on work with both broker versions.
#     If it only produces and cannot be upgraded, list its service account in the setting
#     identity.oldProducers: see docs/old-producers.md.
#   versions: Clients before 2.1, connecting to Kafka 4.0 or later.
#   source: https://kafka.apache.org/40/getting-started/compatibility
findings contains {
	"rule": "versions/refused-client",
	"fact": "client_version",
	"severity": "error",
	"message": sprintf("the brokers reject %s, which uses Kafka client %s: they no longer support its produce and fetch requests", [input.container, input.client_version]),
} if {
	input.client_support == "refused"
	input.dials_new_kafka == true
	input.old_producer == false
}

findings contains {
	"rule": "versions/refused-client",
	"fact": "client_version",
	"message": sprintf("Kafka 4 rejects %s, which uses Kafka client %s; upgrade it before the brokers", [input.container, input.client_version]),
} if {
	input.client_support == "refused"
	input.dials_new_kafka == false
	input.old_producer == false
}

findings contains {
	"rule": "versions/refused-client",
	"fact": "client_version",
	"severity": "info",
	"message": sprintf("%s uses Kafka client %s and is listed as an old producer: on Kafka 4 it can only produce, and only where the plugin translates its requests", [input.container, input.client_version]),
} if {
	input.old_producer == true
}

findings contains {
	"rule": "versions/refused-client",
	"fact": "client_version",
	"severity": "info",
	"message": sprintf("Kafka 4 does not support %s, which uses Kafka client %s: some of its request versions were removed", [input.container, input.client_version]),
} if {
	input.client_support == "partial"
}
