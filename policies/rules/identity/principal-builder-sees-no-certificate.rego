package sluice.identity

# METADATA
# title: The principal builder gets no certificate
# description: |
#   This principal builder reads the identity of a client from its TLS certificate. In the
#   mesh TLS ends at istio-proxy, and no listener here asks for a certificate itself.
# custom:
#   rule: identity/principal-builder-sees-no-certificate
#   severity: error
#   subjects: [broker, controller]
#   symptom: |
#     Principal = User:ANONYMOUS is Denied operation = DESCRIBE from host = 127.0.0.6
#     org.apache.kafka.common.KafkaException: Failed to build KafkaPrincipal. SslAuthenticationContext is required.
#     org.apache.kafka.common.KafkaException: Failed to build principal due to:
#   signs:
#     - 'KafkaException: Failed to build KafkaPrincipal'
#     - 'KafkaException: Failed to build principal'
#   cause: |
#     Such classes are made for brokers that check certificates themselves. Without one, some
#     call every client User:ANONYMOUS, and others refuse it. Look for refusals in the
#     authorizer's log: with Apache's image that is the file
#     /opt/kafka/logs/kafka-authorizer.log; with Confluent's it is the console, once
#     KAFKA_LOG4J_LOGGERS has kafka.authorizer.logger=INFO.
#   fix: |
#     Use a builder that gets the client's identity from istio-proxy: annotate the pods with
#     sluice.dev/principal-builder: enforce. Or let Kafka check certificates: give the
#     listeners the protocol SSL and ssl.client.auth=required, exclude their ports from
#     istio-proxy, and add a DestinationRule with tls.mode DISABLE for them, so that the
#     proxies of clients leave them alone, too.
#     On a running cluster, keep these ports PERMISSIVE until all pods have restarted.
#   versions: |
#     All versions of Kafka. The last line is that of Kafka's own builder up to 2.8.
#   source: https://cwiki.apache.org/confluence/display/KAFKA/KIP-880
findings contains {
	"rule": "identity/principal-builder-sees-no-certificate",
	"fact": "principal_builder",
	"message": sprintf("%s reads the client's certificate, but no listener asks for one", [input.principal_builder]),
} if {
	input.principal_builder_reads_certificate == true
	input.principal_builder_serde == "yes"
	input.principal_builder_found != "no"
	input.clients_known_by in {"nothing", "password"}
}

findings contains {
	"rule": "identity/principal-builder-sees-no-certificate",
	"fact": "principal_builder",
	"message": sprintf("%s reads the client's certificate, but no listener asks for one", [input.principal_builder]),
} if {
	input.principal_builder_reads_certificate == true
	input.principal_builder_serde == "no"
	input.principal_builder_found != "no"
	input.coordination != "kraft"
	input.principal_serde_needed == ""
	input.clients_known_by in {"nothing", "password"}
}
