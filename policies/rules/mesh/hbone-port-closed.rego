package sluice.mesh

# METADATA
# title: A NetworkPolicy admits clients on a listener's port, but not over HBONE
# description: |
#   Clients in ambient mode connect to port 15008, whichever port they ask for, and also if the
#   server has a sidecar. A NetworkPolicy that lists only Kafka's or ZooKeeper's ports drops them.
# custom:
#   rule: mesh/hbone-port-closed
#   severity: warning
#   subjects: [connection]
#   modes: [sidecar, ambient]
#   about: [because]
#   since: "0.2"
#   proves: outage
#   symptom: |
#     error access connection complete dst.addr=10.244.0.9:15008 dst.hbone_addr=10.244.0.9:9092 direction="outbound" error="connection timed out, maybe a NetworkPolicy is blocking HBONE port 15008: deadline has elapsed"
#   cause: |
#     The policy was written for sidecars, whose mTLS keeps the original port. The policies that Strimzi
#     generates and those of the Bitnami charts have no rule for 15008. Where a visible client or node is
#     blocked, mesh/client-cut-off or mesh/nodes-cut-off reports the policy instead. The severity is
#     info if the server has a sidecar or some peers may use 15008, unless a visible ambient workload
#     may be a client.
#   fix: |
#     Allow ingress on TCP port 15008, and egress to it for isolated clients. For Strimzi, add a separate
#     NetworkPolicy. A peer that may use 15008 reaches every port of the pod, so first replace limits by port
#     with an AuthorizationPolicy; for that reason check --fix does not add the rule. Some network plugins
#     also need a rule for 169.254.7.127/32, the source of kubelet probes.
#   versions: All Istio versions with ambient mode.
#   source: https://istio.io/latest/docs/ambient/usage/networkpolicy/
findings contains {
	"rule": "mesh/hbone-port-closed",
	"fact": "because",
	"message": input.because,
	"advice": input.mend,
} if {
	input.obstacle == "hbone-port"
	input.clients_seen == true
	input.mesh_mode != "none"
}

findings contains {
	"rule": "mesh/hbone-port-closed",
	"fact": "because",
	"severity": "info",
	"message": input.because,
	"advice": input.mend,
} if {
	input.obstacle == "hbone-port"
	input.clients_seen == false
	input.mesh_mode != "none"
}
