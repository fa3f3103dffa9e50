package sluice.mesh

# METADATA
# title: A listener is bound to an address that the mesh does not forward to
# description: |
#   istio-proxy forwards inbound traffic to the pod IP, or to localhost before Istio 1.10 and
#   in meshes configured that way. ztunnel always forwards to the pod IP. A listener bound to
#   another address receives no connections.
# custom:
#   rule: mesh/listener-out-of-reach
#   severity: error
#   subjects: [broker]
#   modes: [sidecar, ambient]
#   about: [unreached_listener]
#   symptom: |
#     "- - -" 0 UF,URX - - "delayed_connect_error:_111" 0 0 0 - "-" "-" "-" "-" "10.244.0.8:9092" inbound|9092|| - 10.244.0.8:9092 10.244.0.7:41234 - -
#     "- - -" 0 UF,URX - - "-" 0 0 0 - "-" "-" "-" "-" "127.0.0.1:9092" inbound|9092|| - 10.244.0.8:9092 10.244.0.7:41234 - -  (Istio before 1.10)
#     Bootstrap broker kafka:9092 (id: -1 rack: null) disconnected
#   cause: |
#     The proxy accepts each connection and then closes it, because nothing is listening. A
#     listener on localhost only works in meshes that forward to localhost, and a listener on
#     the pod IP only works in the others. The rule ignores listeners that are only advertised
#     within the pod. If a Sidecar resource sets defaultEndpoint to 127.0.0.1, binding to
#     localhost is correct and you can waive the finding.
#   fix: |
#     Omit the host, as in listeners=CLIENTS://:9092, and put the hostname for clients in
#     advertised.listeners.
#   versions: All Kafka and Istio versions.
#   source: https://istio.io/latest/docs/reference/config/analysis/ist0143/
findings contains {
	"rule": "mesh/listener-out-of-reach",
	"fact": "unreached_listener",
	"message": sprintf("listener %s of %s is bound to the pod IP, but istio-proxy forwards to localhost", [input.unreached_listener, input.container]),
} if {
	input.unreached_address == "pod"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/listener-out-of-reach",
	"fact": "unreached_listener",
	"message": sprintf("listener %s of %s is bound to localhost, but istio-proxy does not forward traffic there", [input.unreached_listener, input.container]),
} if {
	input.unreached_address == "loopback"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/listener-out-of-reach",
	"fact": "unreached_listener",
	"message": sprintf("listener %s of %s is bound to localhost, but ztunnel forwards to the pod IP", [input.unreached_listener, input.container]),
} if {
	input.unreached_address == "loopback"
	input.mesh_mode == "ambient"
}
