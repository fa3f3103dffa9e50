package sluice.identity

# METADATA
# title: ssl.principal.mapping.rules has no effect
# description: |
#   These rules map the subject of a client certificate to a principal name. In the mesh,
#   istio-proxy terminates TLS, and workload certificates have an empty subject.
# custom:
#   rule: identity/mapping-rules-never-match
#   severity: warning
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     Principal = User:ANONYMOUS is Denied operation = DESCRIBE from host = 127.0.0.6
#   cause: |
#     Kafka only applies the rules on SSL listeners that request a client certificate. Clients
#     of other listeners are User:ANONYMOUS or authenticate under another name. If the broker
#     uses Istio's certificates directly, the SPIFFE ID is in the subject alternative name,
#     which the rules cannot match. Denials are in the authorizer log:
#     /opt/kafka/logs/kafka-authorizer.log in the Apache image, or the console in the Confluent
#     image if KAFKA_LOG4J_LOGGERS includes kafka.authorizer.logger=INFO.
#   fix: |
#     Remove the rules and use mesh identity: annotate the pods with
#     sluice.dev/principal-builder: enforce. Alternatively, use certificates with subjects on
#     one listener: set ssl.client.auth=required, exclude its port from istio-proxy, and add a
#     DestinationRule with tls.mode DISABLE for that port so that client sidecars do not add
#     mTLS. On a running cluster, keep the port PERMISSIVE until all pods have restarted.
#   versions: Kafka 2.2.0 and later.
#   source: https://cwiki.apache.org/confluence/display/KAFKA/KIP-371%3A+Add+a+configuration+to+build+custom+SSL+principal+name
findings contains {
	"rule": "identity/mapping-rules-never-match",
	"fact": "mapping_rules",
	"message": "ssl.principal.mapping.rules has no effect: no listener requests a client certificate",
} if {
	input.mapping_rules == true
	input.clients_known_by in {"nothing", "password"}
}

findings contains {
	"rule": "identity/mapping-rules-never-match",
	"fact": "mapping_rules",
	"message": "ssl.principal.mapping.rules has no effect: this listener uses mesh certificates, which have an empty subject",
} if {
	input.mapping_rules == true
	input.key_store_from_mesh == true
	input.clients_known_by == "certificate"
}
