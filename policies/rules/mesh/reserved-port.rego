package sluice.mesh

# METADATA
# title: A container listens on a port reserved by Istio
# description: |
#   Istio's proxy and agent use ports 15000, 15001, 15002, 15004, 15006, 15008, 15020, 15021,
#   15053 and 15090 in a pod with a sidecar. In an ambient pod, ztunnel uses 15001, 15006, 15008
#   and 15053. They listen in the pod's network namespace, so no container can use these ports.
# custom:
#   rule: mesh/reserved-port
#   severity: error
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar, ambient]
#   about: [reserved_port]
#   symptom: |
#     java.net.BindException: Address already in use
#     error initializing configuration 'etc/istio/proxy/envoy-rev0.json': cannot bind '127.0.0.1:15000': Address already in use
#   signs:
#     - 'cannot bind ''...:15...'': Address already in use'
#   cause: |
#     The second process to bind the port fails. If that is the sidecar, the whole pod fails to
#     start.
#   fix: Use a different port.
#   versions: All Istio versions.
#   source: https://istio.io/latest/docs/ops/deployment/application-requirements/
findings contains {
	"rule": "mesh/reserved-port",
	"fact": "reserved_port",
	"message": sprintf("port %d is reserved by Istio: %s and istio-proxy cannot both listen on it", [input.reserved_port, input.container]),
} if {
	input.takes_reserved_port == true
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/reserved-port",
	"fact": "reserved_port",
	"message": sprintf("port %d is reserved by Istio: %s and ztunnel cannot both listen on it", [input.reserved_port, input.container]),
} if {
	input.takes_reserved_port == true
	input.mesh_mode == "ambient"
}
