package sluice.identity

# METADATA
# title: The principal builder is not on the classpath
# description: |
#   Neither the image nor the pod provides the class in principal.builder.class. Kafka fails
#   to start.
# custom:
#   rule: identity/principal-builder-missing
#   severity: error
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   about: [principal_builder]
#   symptom: |
#     org.apache.kafka.common.config.ConfigException: Invalid value ... for configuration principal.builder.class: Class ... could not be found.
#   signs:
#     - 'for configuration principal.builder.class: Class ... could not be found'
#   cause: |
#     Kafka loads classes from its own libraries and from CLASSPATH. The rule only checks
#     published images in pods that add nothing to them, because a custom image can contain any
#     class.
#   fix: |
#     Copy the jar to an emptyDir with an init container and add it to CLASSPATH in the Kafka
#     container. For Sluice's plugin, the annotation sluice.dev/principal-builder: enforce does
#     this for you.
#   versions: All Kafka versions.
#   source: https://kafka.apache.org/documentation/#brokerconfigs_principal.builder.class
findings contains {
	"rule": "identity/principal-builder-missing",
	"fact": "principal_builder",
	"message": sprintf("Kafka fails to start: neither the image nor the pod provides class %s", [input.principal_builder]),
} if {
	input.principal_builder_found == "no"
}
