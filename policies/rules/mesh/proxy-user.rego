package sluice.mesh

# METADATA
# title: A container runs as istio-proxy's user
# description: |
#   Istio does not redirect traffic from UID or GID 1337, which are reserved for the sidecar.
#   A process that runs as either one bypasses the sidecar.
# custom:
#   rule: mesh/proxy-user
#   severity: error
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar]
#   symptom: |
#     java.io.IOException: Connection reset by peer
#     org.apache.kafka.common.errors.DisconnectException
#   cause: |
#     The process sends plaintext without an identity, and pods with STRICT mTLS reset its
#     connections. The rule ignores init containers, which may use 1337 to reach the network
#     before the sidecar starts.
#   fix: Set a different runAsUser and runAsGroup for the container.
#   versions: All Istio versions.
#   source: https://istio.io/latest/docs/ops/deployment/application-requirements/
findings contains {
	"rule": "mesh/proxy-user",
	"fact": "runs_as_proxy",
	"message": sprintf("%s runs as 1337, the UID or GID of istio-proxy, so its traffic bypasses the sidecar", [input.container]),
} if {
	input.runs_as_proxy == true
	input.in_mesh != "no"
}
