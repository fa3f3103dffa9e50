package sluice.mesh

# METADATA
# title: Clients with a sidecar cannot use ambient brokers behind a headless Service
# description: |
#   A sidecar sends HBONE to a cluster IP, but not to the pods of a headless Service. Clients with a
#   sidecar bootstrap successfully, and are rejected at the addresses that the brokers advertise.
# custom:
#   rule: mesh/headless-ambient-brokers
#   severity: warning
#   subjects: [connection]
#   modes: [ambient]
#   about: [because]
#   since: "0.2"
#   proves: outage
#   symptom: |
#     error access connection complete dst.addr=10.244.0.9:9092 direction="inbound" error="connection closed due to policy rejection: explicitly denied by: istio-system/istio_converted_static_strict"
#     org.apache.kafka.common.errors.TimeoutException: Expiring 200 record(s) for orders-0:120001 ms has passed since batch creation
#   cause: |
#     The sidecar sends plaintext, which STRICT or a policy on identities rejects. With an ISTIO_MUTUAL
#     DestinationRule it sends its own TLS, which reaches the broker. The rule is for clients that are not
#     in the input, and has severity info unless a workload with a sidecar is. mesh/client-cut-off reports
#     the visible clients, so with --complete only those with an unreadable bootstrap address count here.
#   fix: |
#     Move all clients to ambient mode before the brokers. Otherwise keep the brokers' sidecars, or give each
#     broker a Service with a cluster IP and advertise that.
#   versions: Seen with Istio 1.31.
#   source: https://github.com/istio/istio/issues/54921
findings contains {
	"rule": "mesh/headless-ambient-brokers",
	"fact": "because",
	"message": input.because,
	"advice": input.mend,
} if {
	input.obstacle == "headless"
	input.clients_seen == true
	input.mesh_mode == "ambient"
}

findings contains {
	"rule": "mesh/headless-ambient-brokers",
	"fact": "because",
	"severity": "info",
	"message": input.because,
	"advice": input.mend,
} if {
	input.obstacle == "headless"
	input.clients_seen == false
	input.mesh_mode == "ambient"
}
