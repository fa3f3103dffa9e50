package sluice.mesh

# METADATA
# title: A Service port does not declare its protocol
# description: |
#   Istio reads a port's protocol from appProtocol, or from the part of the port name before
#   the first dash. If neither is a known protocol, client sidecars wait for the first bytes
#   and detect it automatically.
# custom:
#   rule: mesh/service-port-without-protocol
#   severity: info
#   subjects: [service-port, connection]
#   modes: [sidecar]
#   about: [port]
#   symptom: |
#     Info [IST0118] (Service events/kafka) Port name broker (port: 9092, targetPort: 9092) doesn't follow the naming convention of Istio port.
#   signs:
#     - 'doesn''t follow the naming convention of Istio port'
#   cause: |
#     Kafka and ZooKeeper clients send first and their requests do not look like HTTP, so
#     detection works, at a small cost per connection. Proxies older than istiod have been
#     observed to reject such connections. Port names such as client, broker or leader-election
#     do not select a protocol. Ports are not reported if nothing in the input shows Istio.
#   fix: |
#     Prefix the port name with tcp-, as in tcp-kafka, or set appProtocol: tcp.
#   versions: All Istio versions. appProtocol is supported since 1.8.
#   source: https://istio.io/latest/docs/ops/configuration/traffic-management/protocol-selection/
findings contains {
	"rule": "mesh/service-port-without-protocol",
	"fact": "protocol",
	"message": sprintf("Istio has to auto-detect the protocol of port %d: neither its name nor appProtocol declares one", [input.port]),
	"fix": {"fact": "app_protocol", "set": "tcp"},
} if {
	input.protocol_kind == "sniffed"
	input.serves != ""
	input.serves != "http"
	input.in_mesh != "no"
	input.istio_seen == true
}
