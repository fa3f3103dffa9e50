package sluice.mesh

# METADATA
# title: A DestinationRule limits connections to Kafka or ZooKeeper
# description: |
#   maxConnections caps the connections from one proxy to all pods of the Service. Further
#   connections are closed immediately.
# custom:
#   rule: mesh/connection-limit
#   severity: info
#   subjects: [service]
#   modes: [sidecar, ambient, none]
#   since: "0.1"
#   symptom: |
#     "- - -" 0 UO - - "-" 0 0 0 - "-" "-" "-" "-" "-" outbound|9092||kafka-headless.events.svc.cluster.local -
#   cause: |
#     Kafka connections are long-lived, and each producer and consumer keeps one to every
#     broker. A gateway that carries all external clients, or a pod with many clients, quickly
#     reaches a limit below 1000. For other proxies the limit is harmless.
#   fix: |
#     Raise or remove connectionPool.tcp.maxConnections. To limit connections on the broker, use
#     max.connections.
#   versions: All Istio versions.
#   source: https://istio.io/latest/docs/reference/config/networking/destination-rule/#ConnectionPoolSettings-TCPSettings
findings contains {
	"rule": "mesh/connection-limit",
	"fact": "connection_limit",
	"message": sprintf("each proxy is limited to %d connections to Service %s, including a gateway that carries many clients", [input.connection_limit, input.service]),
} if {
	input.subject == "service"
	input.connection_limit != 0
	input.connection_limit < 1000
}
