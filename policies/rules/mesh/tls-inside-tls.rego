package sluice.mesh

# METADATA
# title: Traffic is encrypted twice
# description: |
#   Kafka or ZooKeeper uses its own TLS on a port, and the mesh wraps it in mTLS. Both the
#   server and its sidecar or ztunnel spend CPU on encryption.
# custom:
#   rule: mesh/tls-inside-tls
#   severity: info
#   subjects: [broker, controller, zookeeper]
#   modes: [sidecar, ambient]
#   about: [tls_inside]
#   symptom: |
#     org.apache.kafka.common.errors.SslAuthenticationException: SSL handshake failed
#   cause: |
#     This works, but two proxies repeat the encryption work, consumers lose zero-copy
#     transfers, and the broker does not see the mesh identity. It can be intentional, for
#     example when clients outside the mesh share the listener. If only one side adds mesh mTLS,
#     the handshake fails. If ZooKeeper verifies peer hostnames it never works, and
#     quorum/tls-hostname-check is reported instead.
#   fix: |
#     Use plaintext listeners with mesh mTLS for clients in the mesh. Alternatively, if the
#     application uses mutual TLS, exclude the port with
#     traffic.sidecar.istio.io/excludeInboundPorts and add a DestinationRule with tls.mode
#     DISABLE for it. Without the DestinationRule, client sidecars keep sending mesh mTLS, which
#     nothing terminates. On a running cluster, first make the port PERMISSIVE, then apply the
#     DestinationRule, and then restart the pods with the annotation.
#   versions: All Kafka and ZooKeeper versions.
#   source: https://istio.io/latest/docs/ops/configuration/traffic-management/tls-configuration/
findings contains {
	"rule": "mesh/tls-inside-tls",
	"fact": "tls_inside",
	"message": sprintf("port %d of %s is encrypted twice: by its own TLS and by the mesh", [input.tls_inside, input.container]),
} if {
	input.in_mesh == "yes"
	input.tls_inside != 0
	input.quorum_checks_names != "yes"
}

findings contains {
	"rule": "mesh/tls-inside-tls",
	"fact": "tls_inside",
	"message": sprintf("port %d of %s is encrypted twice: by its own TLS and by the mesh", [input.tls_inside, input.container]),
	"advice": "Use a plaintext listener for clients in the mesh. Ambient mode cannot exclude a single port.",
} if {
	input.mesh_mode == "ambient"
	input.tls_inside != 0
}
