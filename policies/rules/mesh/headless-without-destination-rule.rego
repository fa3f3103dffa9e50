package sluice.mesh

# METADATA
# title: Clients may send plaintext to a headless Service
# description: |
#   Without a DestinationRule, Istio looks at the pods of a Service to decide whether clients
#   use mTLS. A headless Service without endpoints has none, and a client whose proxy learns
#   of it then stays with plaintext when they come.
# custom:
#   rule: mesh/headless-without-destination-rule
#   severity: warning
#   subjects: [service]
#   symptom: |
#     "- - -" 0 NR filter_chain_not_found - "-" 0 0 0 - "-" "-" "-" "-" "-" - - 10.244.0.8:9092 10.244.0.7:41234 - -
#     org.apache.kafka.common.errors.DisconnectException
#     java.io.EOFException
#     at org.apache.kafka.common.network.NetworkReceive.readFrom(NetworkReceive.java:97)
#   cause: |
#     A client that was there before the first pod of the Service, or while all of them were
#     gone, goes on to send plaintext, and pods with STRICT mTLS reset it. One that starts
#     later works. Any other change in the mesh, as little as a new namespace, may put the
#     client's proxy right, after seconds or days, which makes it look random. Pods that
#     accept plaintext do not know who such a client is: there the finding informs.
#   fix: |
#     Add a DestinationRule with the host of the Service and trafficPolicy.tls.mode
#     ISTIO_MUTUAL. `sluice companions` writes it, as does `sluice check --complete --fix`.
#     For a Service that Strimzi creates, run `sluice companions` on the Kafka resource.
#   versions: Seen with Istio 1.27 and later.
#   source: https://istio.io/latest/docs/reference/config/networking/destination-rule/#ClientTLSSettings
findings contains {
	"rule": "mesh/headless-without-destination-rule",
	"fact": "client_tls",
	"message": sprintf("clients may send plaintext to the headless Service %s, but its pods accept only mTLS: no DestinationRule says ISTIO_MUTUAL", [input.service]),
} if {
	input.client_tls == "none"
	input.headless == true
	input.clients_refused == false
	input.mtls == "strict"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/headless-without-destination-rule",
	"fact": "client_tls",
	"message": sprintf("clients may send plaintext to the headless Service %s, but its pods accept only mTLS: no DestinationRule can be seen", [input.service]),
	"fix": {"fact": "lacks_destination_rule", "set": false},
} if {
	input.client_tls == "unknown"
	input.headless == true
	input.clients_refused == false
	input.mtls == "strict"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/headless-without-destination-rule",
	"fact": "lacks_destination_rule",
	"severity": "info",
	"message": sprintf("clients may send plaintext to the headless Service %s: no DestinationRule says ISTIO_MUTUAL", [input.service]),
	"fix": {"set": false},
} if {
	input.lacks_destination_rule == true
	input.clients_refused == false
	input.mtls != "strict"
}
