package sluice.identity

# METADATA
# title: istio-proxy does not send the identity header to a listener
# description: |
#   A listener that uses Sluice's plugin identifies clients by a header that istio-proxy sends
#   at the start of each connection. The sidecar only sends it if the pod has the label
#   sluice.dev/identity-PORT: mesh.
# custom:
#   rule: identity/headerless-listener
#   severity: error
#   subjects: [broker, controller]
#   modes: [sidecar]
#   about: [headerless_port]
#   symptom: |
#     Refused a connection from 10.244.0.17:41312 (by the proxy at 127.0.0.6): no-header: it did not begin with the header that the proxy writes
#   cause: |
#     The label selects the EnvoyFilter for the port. Without the header, the broker rejects
#     every connection from clients, brokers and controllers. The principal-builder mutator adds
#     the labels automatically, so this only affects manually configured pods.
#   fix: |
#     For each port whose listener uses the plugin, add the label sluice.dev/identity-PORT: mesh
#     to the pod template and apply the EnvoyFilter printed by `sluice identity filter`.
#   versions: All Kafka versions, with Sluice's plugin.
#   source: https://github.com/sluice-dev/sluice/blob/main/docs/identity.md
findings contains {
	"rule": "identity/headerless-listener",
	"fact": "headerless_port",
	"message": sprintf(
		"port %d rejects every connection: it expects the identity header from istio-proxy, but the pod has no label sluice.dev/identity-%d: mesh",
		[input.headerless_port, input.headerless_port],
	),
} if {
	input.in_mesh == "yes"
	input.headerless_port != 0
}
