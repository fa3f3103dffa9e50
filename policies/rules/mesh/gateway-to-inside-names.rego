package sluice.mesh

# METADATA
# title: Brokers advertise internal hostnames to external clients
# description: |
#   A gateway routes external clients to an internal listener. The bootstrap connection
#   succeeds, but the brokers then advertise hostnames that do not resolve outside the
#   cluster.
# custom:
#   rule: mesh/gateway-to-inside-names
#   severity: error
#   subjects: [connection]
#   modes: [sidecar, ambient, none]
#   about: [because]
#   since: "0.1"
#   symptom: |
#     % ERROR: Failed to acquire metadata: Local: Broker transport failure (Are the brokers reachable? Also try increasing the metadata timeout with -m <timeout>?)
#     Failed to resolve 'kafka-0.kafka-headless.events.svc.cluster.local:9092': Name or service not known
#   cause: |
#     A Kafka client connects to a bootstrap address, then to the address that each broker has
#     in advertised.listeners for that listener. A gateway cannot rewrite the advertised
#     addresses.
#   fix: |
#     Add a listener on a separate port for external clients. Have each broker advertise its own
#     gateway hostname, such as EXTERNAL://kafka-0.example.org:9094, and route that hostname to
#     the broker with a Gateway server, a VirtualService and a Service. For a StatefulSet, the
#     annotation sluice.dev/expose and `sluice companions` generate all of this. With Strimzi,
#     use a listener of type cluster-ip with advertisedHost and advertisedPort.
#   versions: All versions.
#   source: https://github.com/istio/istio/issues/38385
findings contains {
	"rule": "mesh/gateway-to-inside-names",
	"fact": "told_inside",
	"message": input.because,
} if {
	input.told_inside == true
}
