package sluice.identity

# METADATA
# title: A feature of the broker plugin is requested but off
# description: |
#   The settings or the broker config request a feature of the plugin that does not take effect on
#   this broker. The broker runs without it: Kafka 4 disconnects old producers, partition
#   grants allow nothing, or no audit log is written.
# custom:
#   rule: identity/feature-off
#   severity: warning
#   subjects: [plugin-feature]
#   modes: [sidecar, ambient, none]
#   about: [state, missing_accounts]
#   since: "0.2"
#   proves: risk
#   symptom: |
#     WARN Old producers are not translated: this plugin was not tested with Kafka 5.0.0
#     WARN Partition ACLs are turned off: this plugin was not tested with Kafka 5.0.0
#     WARN The audit log is turned off: this plugin was not tested with Kafka 5.0.0
#   cause: |
#     These features use Kafka internals, so the plugin turns them off on versions that it was not
#     tested with. Old producers also need a listener with mesh identity. Partition ACLs need KRaft
#     and CountingAuthorizer, and do not work on Confluent Server. The audit log needs a counting
#     authorizer, on controllers too. The webhook cannot change the
#     config of an operator's brokers. An invalid value, or an unknown property that starts with
#     sluice.old., sluice.partition. or sluice.audit., is an error, because it stops the broker. Kafka before 4.0
#     accepts old producers itself, so they are not reported as off there.
#     With the output of `sluice context export`, the rule also reports old producers whose
#     service accounts do not exist.
#   fix: |
#     Remove the cause that the message names. Upgrade Sluice before Kafka. To exempt a cluster from
#     the settings, give its brokers sluice.partition.acls=false, sluice.audit.log=false or an empty
#     sluice.old.producers.
#   versions: Kafka versions outside the range in docs/monitoring.md, and the setups above on any version.
#   source: https://github.com/sluice-dev/sluice/blob/main/docs/plugin.md
findings contains {
	"rule": "identity/feature-off",
	"fact": "state",
	"message": input.feature_detail,
} if {
	input.state == "off"
}

findings contains {
	"rule": "identity/feature-off",
	"fact": "state",
	"severity": "error",
	"message": sprintf("the broker does not start: %s", [input.feature_detail]),
} if {
	input.state == "invalid"
}

findings contains {
	"rule": "identity/feature-off",
	"fact": "state",
	"severity": "info",
	"message": input.feature_detail,
} if {
	input.state == "unknown"
}

findings contains {
	"rule": "identity/feature-off",
	"fact": "missing_accounts",
	"message": sprintf("the list of old producers names service accounts that do not exist: %s", [input.missing_accounts]),
} if {
	input.state == "on"
	input.missing_accounts != ""
}
