package sluice.identity

# METADATA
# title: Strimzi is too old for a listener with mesh identity
# description: |
#   The listener sets ssl.engine.factory.class, which Strimzi 0.45 and older drop. Brokers
#   crash-loop after their next restart. It is a warning if the version is unknown.
# custom:
#   rule: identity/strimzi-too-old
#   severity: error
#   subjects: [strimzi-listener]
#   modes: [sidecar, ambient, none]
#   since: "0.2"
#   proves: outage
#   symptom: |
#     Configuration option "ssl.engine.factory.class" is forbidden and will be ignored
#   signs:
#     - 'Configuration option "ssl.engine.factory.class" is forbidden'
#   cause: |
#     Up to 0.45, Strimzi forbids all ssl.* options in listenerConfig, but passes
#     principal.builder.class on. Without the engine the webhook does not add the plugin, so the
#     broker cannot load that class.
#   fix: |
#     Set the annotation sluice.dev/identity-phase to plaintext in
#     spec.kafka.template.pod.metadata.annotations, run sluice inject on the resource and apply it.
#     That sets tls to false and removes the listener's authentication. Migrate again after
#     upgrading to Strimzi 0.48 or later.
#   versions: Strimzi 0.45 and older, which includes every cluster with ZooKeeper.
#   source: https://github.com/sluice-dev/sluice/blob/main/docs/strimzi.md#supported-versions
findings contains {
	"rule": "identity/strimzi-too-old",
	"fact": "identity_supported",
	"message": sprintf("listener %s has mesh identity, but Strimzi is older than 0.46 (%s): brokers crash-loop", [input.listener, input.version_evidence]),
} if {
	input.has_mesh_identity == true
	input.identity_supported == "no"
}

findings contains {
	"rule": "identity/strimzi-too-old",
	"fact": "identity_supported",
	"severity": "warning",
	"message": sprintf("listener %s has mesh identity, which needs Strimzi 0.46 or later, and the version is unknown: %s", [input.listener, input.version_evidence]),
	"advice": input.version_remedy,
} if {
	input.has_mesh_identity == true
	input.identity_supported == "unknown"
}
