package sluice.identity

# METADATA
# title: The principal builder never receives a client certificate
# description: |
#   This principal builder reads the client's identity from its TLS certificate. In the mesh,
#   istio-proxy terminates TLS, and none of the broker's listeners requests a certificate.
# custom:
#   rule: identity/principal-builder-sees-no-certificate
#   severity: error
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   about: [principal_builder]
#   symptom: |
#     Principal = User:ANONYMOUS is Denied operation = DESCRIBE from host = 127.0.0.6
#     org.apache.kafka.common.KafkaException: Failed to build KafkaPrincipal. SslAuthenticationContext is required.
#     org.apache.kafka.common.KafkaException: Failed to build principal due to:
#   signs:
#     - 'KafkaException: Failed to build KafkaPrincipal'
#     - 'KafkaException: Failed to build principal'
#   cause: |
#     The class is designed for brokers that terminate TLS themselves. Without a certificate,
#     some builders treat every client as User:ANONYMOUS and others reject the connection.
#     Denials are in the authorizer log: /opt/kafka/logs/kafka-authorizer.log in the Apache
#     image, or the console in the Confluent image if KAFKA_LOG4J_LOGGERS includes
#     kafka.authorizer.logger=INFO.
#   fix: |
#     Use a builder that gets the identity from istio-proxy: annotate the pods with
#     sluice.dev/principal-builder: enforce. Alternatively, let Kafka verify certificates: use
#     SSL listeners with ssl.client.auth=required, exclude their ports from istio-proxy, and add
#     a DestinationRule with tls.mode DISABLE for them so that client sidecars do not add mTLS.
#     On a running cluster, keep these ports PERMISSIVE until all pods have restarted.
#   versions: All Kafka versions. The last log line is from Kafka's built-in builder, up to 2.8.
#   source: https://cwiki.apache.org/confluence/display/KAFKA/KIP-880
findings contains {
	"rule": "identity/principal-builder-sees-no-certificate",
	"fact": "principal_builder",
	"message": sprintf("%s reads the client certificate, but no listener requests one", [input.principal_builder]),
} if {
	input.principal_builder_reads_certificate == true
	input.principal_builder_serde == "yes"
	input.principal_builder_found != "no"
	input.clients_known_by in {"nothing", "password"}
}

findings contains {
	"rule": "identity/principal-builder-sees-no-certificate",
	"fact": "principal_builder",
	"message": sprintf("%s reads the client certificate, but no listener requests one", [input.principal_builder]),
} if {
	input.principal_builder_reads_certificate == true
	input.principal_builder_serde == "no"
	input.principal_builder_found != "no"
	input.coordination != "kraft"
	input.principal_serde_needed == ""
	input.clients_known_by in {"nothing", "password"}
}
