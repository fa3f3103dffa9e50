package sluice.identity

# METADATA
# title: The principal builder does not implement KafkaPrincipalSerde
# description: |
#   Brokers forward some requests to the controller along with the client's principal. This
#   requires a principal builder that implements KafkaPrincipalSerde.
# custom:
#   rule: identity/principal-builder-without-serde
#   severity: error
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   about: [principal_builder]
#   symptom: |
#     java.lang.IllegalArgumentException: requirement failed: principal.builder.class must implement KafkaPrincipalSerde
#     java.lang.AbstractMethodError: Receiver class ... does not define or inherit an implementation of the resolved method 'abstract byte[] serialize(org.apache.kafka.common.security.auth.KafkaPrincipal)'
#   signs:
#     - 'principal.builder.class must implement KafkaPrincipalSerde'
#     - 'AbstractMethodError: ...serialize(org.apache.kafka.common.security.auth.KafkaPrincipal)'
#   cause: |
#     The class was written for brokers before 3.0. Kafka 3.0 to 4.1 checks for
#     KafkaPrincipalSerde at startup and exits if it is missing. Kafka 4.2 and later start, but
#     fail on the first forwarded request, such as creating a topic.
#   fix: |
#     Use a builder that implements KafkaPrincipalSerde. For Sluice's, annotate the pods with
#     sluice.dev/principal-builder: enforce. For brokers that terminate TLS themselves, use
#     io.statnett.k3a.authz.spiffe.SpiffePrincipalBuilder.
#   versions: >-
#     Kafka 3.0 and later. The first log line is from 3.0 to 4.1, the second from 4.2 and later.
#   source: https://kafka.apache.org/documentation/#upgrade_300_notable
findings contains {
	"rule": "identity/principal-builder-without-serde",
	"fact": "principal_builder",
	"message": sprintf("Kafka %s fails to start: %s does not implement KafkaPrincipalSerde", [input.kafka_version, input.principal_builder]),
} if {
	input.principal_builder_serde == "no"
	input.principal_builder_found != "no"
	input.principal_serde_needed == "start"
}

findings contains {
	"rule": "identity/principal-builder-without-serde",
	"fact": "principal_builder",
	"message": sprintf("Kafka %s cannot forward requests to the controller: %s does not implement KafkaPrincipalSerde", [input.kafka_version, input.principal_builder]),
} if {
	input.principal_builder_serde == "no"
	input.principal_builder_found != "no"
	input.principal_serde_needed == "forward"
}

findings contains {
	"rule": "identity/principal-builder-without-serde",
	"fact": "principal_builder",
	"message": sprintf("Kafka fails to start or, from 4.2, cannot forward requests to the controller: %s does not implement KafkaPrincipalSerde", [input.principal_builder]),
} if {
	input.principal_builder_serde == "no"
	input.principal_builder_found != "no"
	input.coordination == "kraft"
	input.principal_serde_needed == ""
}
