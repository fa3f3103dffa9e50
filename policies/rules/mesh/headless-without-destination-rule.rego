package sluice.mesh

# METADATA
# title: Clients may send plaintext to a headless Service
# description: |
#   Without a DestinationRule, Istio decides whether to use mTLS from the Service's endpoints.
#   A sidecar that discovers a headless Service while it has no endpoints keeps sending
#   plaintext after pods appear.
# custom:
#   rule: mesh/headless-without-destination-rule
#   severity: warning
#   subjects: [service]
#   modes: [sidecar]
#   about: [client_tls]
#   symptom: |
#     "- - -" 0 NR filter_chain_not_found - "-" 0 0 0 - "-" "-" "-" "-" "-" - - 10.244.0.8:9092 10.244.0.7:41234 - -
#     org.apache.kafka.common.errors.DisconnectException
#     java.io.EOFException
#     at org.apache.kafka.common.network.NetworkReceive.readFrom(NetworkReceive.java:97)
#   cause: |
#     Clients that were running before the Service's first pod, or while all its pods were down,
#     keep sending plaintext, and STRICT pods reset their connections. Clients that start later
#     work. Any mesh config change, even a new namespace, can correct the sidecar seconds or
#     days later, so the failure looks random. If the pods accept plaintext, such clients only
#     lose their identity and the severity is info.
#   fix: |
#     While any of the pods has no sidecar, set their ports to PERMISSIVE. Once all have one,
#     add a DestinationRule with the Service's host and trafficPolicy.tls.mode ISTIO_MUTUAL.
#     `sluice companions` and `sluice check --complete --fix` generate it. For a Service that
#     Strimzi creates, run `sluice companions` on the Kafka resource.
#   versions: Observed with Istio 1.27 and later.
#   source: https://istio.io/latest/docs/reference/config/networking/destination-rule/#ClientTLSSettings
findings contains {
	"rule": "mesh/headless-without-destination-rule",
	"fact": "client_tls",
	"message": sprintf("clients may send plaintext to the headless Service %s, but its pods accept only mTLS: no DestinationRule sets ISTIO_MUTUAL", [input.service]),
} if {
	input.client_tls == "none"
	input.headless == true
	input.clients_refused == false
	input.mtls == "strict"
	input.in_mesh != "no"
	input.some_without_sidecar != "yes"
}

findings contains {
	"rule": "mesh/headless-without-destination-rule",
	"fact": "client_tls",
	"message": sprintf("clients may send plaintext to the headless Service %s, but its pods accept only mTLS: no DestinationRule was found", [input.service]),
	"fix": {"fact": "lacks_destination_rule", "set": false},
} if {
	input.client_tls == "unknown"
	input.headless == true
	input.clients_refused == false
	input.mtls == "strict"
	input.in_mesh != "no"
	input.some_without_sidecar != "yes"
}

findings contains {
	"rule": "mesh/headless-without-destination-rule",
	"fact": "lacks_destination_rule",
	"severity": "info",
	"message": sprintf("clients may send plaintext to the headless Service %s: no DestinationRule sets ISTIO_MUTUAL", [input.service]),
	"fix": {"set": false},
} if {
	input.lacks_destination_rule == true
	input.clients_refused == false
	input.mtls != "strict"
	input.in_mesh != "no"
	input.some_without_sidecar != "yes"
}

findings contains {
	"rule": "mesh/headless-without-destination-rule",
	"fact": "client_tls",
	"message": sprintf("clients send plaintext to the headless Service %s while some of its pods have no sidecar, and the others accept only mTLS: set their ports to PERMISSIVE until all have one", [input.service]),
} if {
	input.some_without_sidecar == "yes"
	input.headless == true
	input.clients_refused == false
	input.mtls == "strict"
	input.in_mesh != "no"
	input.client_tls in {"none", "unknown"}
}
