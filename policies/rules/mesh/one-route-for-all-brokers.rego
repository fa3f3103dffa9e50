package sluice.mesh

# METADATA
# title: A gateway routes all broker hostnames to one broker
# description: |
#   The Gateway terminates TLS or accepts plaintext, and uses one server for the hostnames of
#   several brokers. Each broker has a VirtualService, but only the oldest one takes effect.
# custom:
#   rule: mesh/one-route-for-all-brokers
#   severity: error
#   subjects: [connection]
#   modes: [sidecar, ambient, none]
#   about: [because]
#   since: "0.1"
#   symptom: |
#     Got error produce response with correlation id 12 on topic-partition orders-2, retrying (2147483640 attempts left). Error: NOT_LEADER_OR_FOLLOWER
#   cause: |
#     For a TLS passthrough server, Istio creates one route per SNI hostname. For a server that
#     terminates TLS, it picks the oldest VirtualService whose hosts match and uses that tcp
#     route for all hostnames. Clients always reach the same broker, so they can only use the
#     partitions that it leads.
#   fix: |
#     Add one Gateway server per broker, with only that broker's hostname in hosts. If the
#     brokers terminate TLS, you can instead use one server with tls.mode PASSTHROUGH and a tls
#     route per hostname, which `sluice companions --expose` generates.
#   versions: All Istio versions, up to at least 1.31.
#   source: https://github.com/istio/istio/blob/release-1.31/pilot/pkg/networking/core/gateway.go
findings contains {
	"rule": "mesh/one-route-for-all-brokers",
	"fact": "one_route",
	"message": input.because,
} if {
	input.one_route == true
}
