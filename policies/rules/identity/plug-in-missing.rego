package sluice.identity

# METADATA
# title: A Sluice plugin class is not on the classpath
# description: |
#   The broker config names a plugin class for client metrics or limits, but neither the image
#   nor the pod provides it. Kafka fails to start.
# custom:
#   rule: identity/plug-in-missing
#   severity: error
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   about: [plug_in_class]
#   since: "0.1"
#   symptom: |
#     org.apache.kafka.common.config.ConfigException: Invalid value dev.sluice.kafka.MeshQuotaCallback for configuration client.quota.callback.class: Class dev.sluice.kafka.MeshQuotaCallback could not be found.
#     java.lang.ClassNotFoundException: dev.sluice.kafka.CountingAuthorizer
#   signs:
#     - 'for configuration client.quota.callback.class: Class ... could not be found'
#     - 'ClassNotFoundException: dev.sluice.kafka.'
#   cause: |
#     Kafka loads classes from its own libraries and from CLASSPATH. The rule only checks
#     published images in pods that add nothing to them, because a custom image can contain any
#     class.
#   fix: |
#     Annotate the pods with sluice.dev/principal-builder: enforce, which adds the jar even to
#     nodes whose listeners stay unchanged. Alternatively, copy the jar to an emptyDir with an
#     init container and add it to CLASSPATH in the Kafka container.
#   versions: All Kafka versions.
#   source: https://github.com/sluice-dev/sluice/blob/main/docs/monitoring.md#enable-it
findings contains {
	"rule": "identity/plug-in-missing",
	"fact": "plug_in_class",
	"message": sprintf("Kafka fails to start: neither the image nor the pod provides class %s, which is set in %s", [input.plug_in_class, input.plug_in_property]),
} if {
	input.plug_in_found == "no"
}
