package sluice.mesh

# METADATA
# title: An AuthorizationPolicy denies the waypoint in front of the server
# description: |
#   Behind a waypoint, the server sees the waypoint's identity instead of the client's. A policy
#   that lists the clients then denies every ambient client that passes the waypoint.
# custom:
#   rule: mesh/waypoint-denied
#   severity: warning
#   subjects: [connection]
#   modes: [sidecar, ambient]
#   about: [because]
#   since: "0.2"
#   proves: outage
#   symptom: |
#     error access connection complete src.identity="spiffe://cluster.local/ns/events/sa/waypoint" dst.addr=10.244.0.9:15008 direction="inbound" error="connection closed due to policy rejection: allow policies exist, but none allowed"
#   cause: |
#     The label istio.io/use-waypoint on a namespace applies to all of its Services with a cluster
#     IP, which includes Kafka's bootstrap Service. The policies of sluice companions list clients,
#     so they are affected too. The severity is info if no application in ambient mode is visible.
#   fix: |
#     Label the server's Services and pods istio.io/use-waypoint=none. Do not allow the waypoint's
#     identity, which all of its clients share.
#   versions: All Istio versions with ambient mode.
#   source: https://istio.io/latest/docs/ambient/usage/l4-policy/
findings contains {
	"rule": "mesh/waypoint-denied",
	"fact": "because",
	"message": input.because,
	"advice": input.mend,
} if {
	input.obstacle == "waypoint"
	input.clients_seen == true
	input.mesh_mode != "none"
}

findings contains {
	"rule": "mesh/waypoint-denied",
	"fact": "because",
	"severity": "info",
	"message": input.because,
	"advice": input.mend,
} if {
	input.obstacle == "waypoint"
	input.clients_seen == false
	input.mesh_mode != "none"
}
