package sluice.identity

# METADATA
# title: istio-proxy does not tell this listener who connects
# description: |
#   A listener with Sluice's plug-in knows its clients by a header that istio-proxy writes
#   in front of each connection. The proxy does that only for pods with the label
#   sluice.dev/identity-PORT: mesh.
# custom:
#   rule: identity/headerless-listener
#   severity: error
#   subjects: [broker, controller]
#   symptom: |
#     Refused a connection from 10.244.0.17:41312 (by the proxy at 127.0.0.6): no-header: it did not begin with the header that the proxy writes
#   cause: |
#     The label selects the EnvoyFilter of the port. Without it istio-proxy writes no header,
#     and the broker refuses every connection: from clients, brokers and controllers. The
#     mutator principal-builder sets the labels itself; this is about pods that were set up by
#     hand.
#   fix: |
#     Give the pod template the label sluice.dev/identity-PORT: mesh for each port whose
#     listener has the plug-in, and apply the EnvoyFilter that `sluice identity filter`
#     prints.
#   versions: All versions of Kafka with Sluice's plug-in.
#   source: https://github.com/sluice-dev/sluice/blob/main/docs/identity.md
findings contains {
	"rule": "identity/headerless-listener",
	"fact": "headerless_port",
	"message": sprintf(
		"port %d refuses every connection: it waits for istio-proxy's identity header, but the pod has no label sluice.dev/identity-%d: mesh",
		[input.headerless_port, input.headerless_port],
	),
} if {
	input.in_mesh == "yes"
	input.headerless_port != 0
}
