package sluice.versions

# METADATA
# title: The broker plugin was not tested with this Kafka version
# description: |
#   The broker config names a plugin class that counts or limits clients, and the image has a
#   Kafka version outside the tested range.
# custom:
#   rule: versions/plugin-untested
#   severity: warning
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   about: [plug_in_class]
#   since: "0.2"
#   proves: risk
#   symptom: |
#     WARN Clients are not counted: this plugin was not tested with Kafka 5.0.0. Kafka's own classes still apply
#   signs:
#     - 'Clients are not counted: ... was not tested with Kafka'
#   cause: |
#     Counting uses Kafka internals, so the plugin turns it off on untested versions. The
#     sluice_client metrics disappear, and alerts based on them stop firing. Authorization and
#     limits stay on.
#   fix: |
#     Upgrade Sluice before Kafka, or use an image whose tag names a tested Kafka version.
#     In manifests written by `sluice inject`, update the plugin's image too.
#   versions: Kafka versions outside the range in docs/monitoring.md.
#   source: https://github.com/sluice-dev/sluice/blob/main/docs/monitoring.md#kafka-versions
findings contains {
	"rule": "versions/plugin-untested",
	"fact": "plugin_tested",
	"message": sprintf("%s was not tested with Kafka %s; the plugin does not count requests and reads on this version", [input.plug_in_class, input.kafka_version]),
} if {
	input.plugin_tested == "no"
}

findings contains {
	"rule": "versions/plugin-untested",
	"fact": "plugin_tested",
	"severity": "info",
	"message": sprintf("cannot check that %s was tested with this Kafka: the image tag names no known version", [input.plug_in_class]),
} if {
	input.plugin_tested == "unknown"
}
