package sluice.mesh

# METADATA
# title: A hostPort exposes a port that accepts only mTLS
# description: Connections to a hostPort reach the pod's sidecar or ztunnel, which requires a mesh certificate.
# custom:
#   rule: mesh/host-port
#   severity: warning
#   subjects: [broker, controller, zookeeper]
#   modes: [sidecar, ambient]
#   about: [host_port]
#   symptom: |
#     org.apache.kafka.common.errors.DisconnectException
#     "- - -" 0 NR filter_chain_not_found - "-" 0 0 0 - "-" "-" "-" "-" "-" - - 10.244.0.8:9092 10.244.0.7:41234 - -
#   cause: |
#     Clients outside the mesh have no mesh certificate. Clients inside the mesh send plaintext
#     too, because Istio knows no Service or pod for a node address. Both kinds of connection are
#     reset.
#   fix: |
#     Remove hostPort and have mesh clients connect through a Service. For external clients, use
#     a gateway, or a TLS listener on a port that is exempted in portLevelMtls.
#   versions: All Istio versions.
#   source: https://istio.io/latest/docs/ops/deployment/application-requirements/
findings contains {
	"rule": "mesh/host-port",
	"fact": "host_port",
	"message": sprintf("connections to hostPort %d are reset: %s accepts only mTLS on that port, and these clients have no mesh certificate", [input.host_port, input.container]),
} if {
	input.host_port_mtls == "strict"
	input.open_listener == ""
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/host-port",
	"fact": "host_port",
	"message": sprintf("connections to hostPort %d are reset: %s accepts only mTLS on that port, and these clients have no mesh certificate", [input.host_port, input.container]),
} if {
	input.host_port_mtls == "strict"
	input.open_listener == ""
	input.mesh_mode == "ambient"
}
