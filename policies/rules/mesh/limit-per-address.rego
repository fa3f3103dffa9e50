package sluice.mesh

# METADATA
# title: A per-IP connection limit applies to all clients combined
# description: |
#   Behind istio-proxy, every connection comes from the sidecar's address, 127.0.0.6. A per-IP
#   connection limit therefore caps the total for all clients.
# custom:
#   rule: mesh/limit-per-address
#   severity: warning
#   subjects: [broker, controller, zookeeper]
#   modes: [sidecar]
#   about: [address_limit]
#   symptom: |
#     Too many connections from /127.0.0.6 - max is 3
#     Rejected connection from /127.0.0.6, address already has the configured maximum of 100 connections.
#   signs:
#     - 'Too many connections from /127.0.0.'
#     - 'Rejected connection from /127.0.0.6, address already has the configured maximum of ... connections'
#   cause: |
#     The sidecar terminates each connection and opens a new one, so clients and in-pod probes
#     share one limit. ZooKeeper's default limit of 60 has the same effect, but the rule only
#     reports explicit settings. It is an error if a Kafka limit is 0 or lower than the number
#     of other nodes, because it then locks those nodes out.
#   fix: |
#     Remove max.connections.per.ip and its overrides, or set maxClientCnxns=0 for ZooKeeper. To
#     limit connections in the mesh, use Kafka's max.connections per listener, or
#     connectionPool.tcp.maxConnections in a DestinationRule per client sidecar.
#   versions: All versions, behind a sidecar. Before Istio 1.10, the source address is 127.0.0.1.
#   source: https://kafka.apache.org/documentation/#brokerconfigs_max.connections.per.ip
findings contains {
	"rule": "mesh/limit-per-address",
	"fact": "address_limit",
	"message": sprintf("%s applies to all clients combined: behind istio-proxy, %s sees a single source address", [input.address_limit, input.container]),
} if {
	input.in_mesh == "yes"
	input.address_limit != ""
	input.address_limit_exceeded == false
}

findings contains {
	"rule": "mesh/limit-per-address",
	"fact": "address_limit",
	"severity": "error",
	"message": sprintf("%s locks out other nodes or clients: behind istio-proxy, %s sees a single source address", [input.address_limit, input.container]),
} if {
	input.address_limit_exceeded == true
	input.in_mesh == "yes"
}
