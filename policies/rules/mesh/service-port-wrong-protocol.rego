package sluice.mesh

# METADATA
# title: A Service port declares the wrong protocol
# description: |
#   Istio uses the protocol that a Service port declares. A Kafka or ZooKeeper port whose name
#   starts with http- or grpc- is handled as HTTP, which breaks every connection.
# custom:
#   rule: mesh/service-port-wrong-protocol
#   severity: error
#   subjects: [service-port]
#   modes: [sidecar]
#   about: [port]
#   symptom: |
#     "- - HTTP/1.1" 400 DPE http1.codec_error - "-" 0 11 0 - "-" "-" "-" "-" "-" - - 10.244.0.8:9092 10.244.0.7:41234 - -
#     Error dispatching received data: http/1.1 protocol error: HPE_INVALID_METHOD
#     Receive failed: Invalid response size 1213486160 (0..100000000): increase receive.message.max.bytes
#   signs:
#     - 'DPE http1.codec_error'
#     - 'http/1.1 protocol error'
#     - '1213486160'
#   cause: |
#     The port name or appProtocol was copied from another Service, or the name happens to start
#     with a protocol. The proxy sends an HTTP response, and the Kafka client reads its first
#     four bytes as a length of 1213486160. A database protocol is a warning, because proxies
#     then try to parse it (by default only mongo). The rule ignores tls- and https-, which
#     proxies pass through like tcp-.
#   fix: |
#     Prefix the port name with tcp-, as in tcp-kafka, or set appProtocol: tcp.
#   versions: All Istio versions.
#   source: https://istio.io/latest/docs/ops/configuration/traffic-management/protocol-selection/
findings contains {
	"rule": "mesh/service-port-wrong-protocol",
	"fact": "protocol",
	"message": sprintf("\"%s\" makes Istio treat port %d as %s, but it serves %s", [input.protocol_word, input.port, input.protocol, input.serves]),
	"fix": {"fact": "app_protocol", "set": "tcp"},
} if {
	input.protocol_kind == "http"
	input.serves != ""
	input.serves != "http"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/service-port-wrong-protocol",
	"fact": "protocol",
	"severity": "warning",
	"message": sprintf("\"%s\" makes Istio treat port %d as %s, but it serves %s", [input.protocol_word, input.port, input.protocol, input.serves]),
	"fix": {"fact": "app_protocol", "set": "tcp"},
} if {
	input.protocol_kind == "database"
	input.serves != ""
	input.serves != "http"
	input.in_mesh != "no"
}
