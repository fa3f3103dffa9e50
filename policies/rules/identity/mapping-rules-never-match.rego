package sluice.identity

# METADATA
# title: ssl.principal.mapping.rules has no effect
# description: |
#   These rules turn the subject of a client's certificate into a user's name. In the mesh
#   certificates end at istio-proxy, and have an empty subject.
# custom:
#   rule: identity/mapping-rules-never-match
#   severity: warning
#   subjects: [broker, controller]
#   symptom: |
#     Principal = User:ANONYMOUS is Denied operation = DESCRIBE from host = 127.0.0.6
#   cause: |
#     Kafka applies the rules only on listeners with the protocol SSL that ask for a
#     certificate. Clients of other listeners are User:ANONYMOUS, or log in under another
#     name. Where a broker takes Istio's own certificates, the SPIFFE ID is in the subject
#     alternative name, which the rules do not see. Look for refusals in the authorizer's log:
#     with Apache's image that is the file /opt/kafka/logs/kafka-authorizer.log; with
#     Confluent's it is the console, once KAFKA_LOG4J_LOGGERS has
#     kafka.authorizer.logger=INFO.
#   fix: |
#     Take the rules out and use the identity that the mesh has proved: annotate the pods with
#     sluice.dev/principal-builder: enforce. Or give a listener certificates with names: set
#     ssl.client.auth=required, exclude its port from istio-proxy, and add a DestinationRule
#     with tls.mode DISABLE for it, so that the proxies of clients leave it alone, too.
#     On a running cluster, keep that port PERMISSIVE until all pods have restarted.
#   versions: Kafka since 2.2.0.
#   source: https://cwiki.apache.org/confluence/display/KAFKA/KIP-371%3A+Add+a+configuration+to+build+custom+SSL+principal+name
findings contains {
	"rule": "identity/mapping-rules-never-match",
	"fact": "mapping_rules",
	"message": "ssl.principal.mapping.rules has no effect: no listener asks clients for a certificate",
} if {
	input.mapping_rules == true
	input.clients_known_by in {"nothing", "password"}
}

findings contains {
	"rule": "identity/mapping-rules-never-match",
	"fact": "mapping_rules",
	"message": "ssl.principal.mapping.rules has no effect: the mesh's certificates, which this listener uses, have an empty subject",
} if {
	input.mapping_rules == true
	input.key_store_from_mesh == true
	input.clients_known_by == "certificate"
}
