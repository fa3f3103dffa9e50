package sluice.mesh

# METADATA
# title: Traffic is encrypted twice
# description: |
#   Kafka or ZooKeeper has TLS of its own on a port, and the proxies put their mTLS around it.
#   The broker and its proxy both spend processor time on encryption.
# custom:
#   rule: mesh/tls-inside-tls
#   severity: info
#   subjects: [broker, controller, zookeeper]
#   symptom: |
#     org.apache.kafka.common.errors.SslAuthenticationException: SSL handshake failed
#   cause: |
#     It works, and costs: what Kafka's own TLS takes is spent again by two proxies, and
#     consumers lose the transfer of files without copying. The broker does not learn whom the
#     mesh has proved either. There are good reasons for it, such as clients outside of the
#     mesh on the same listener. Where only one side puts the mesh's mTLS around it, the
#     handshake fails. Where ZooKeeper's servers check the addresses of their peers it never
#     works, and quorum/tls-hostname-check says so instead.
#   fix: |
#     Use plaintext listeners and the mesh's mTLS for clients in the mesh. Or, if the process
#     does mutual TLS, let the port bypass the proxy
#     (traffic.sidecar.istio.io/excludeInboundPorts) and add a DestinationRule with tls.mode
#     DISABLE for it: without one, clients' proxies go on to use the mesh's mTLS, which then
#     nothing terminates. On a running cluster, first make the port PERMISSIVE, then apply the
#     DestinationRule, and then restart the pods with the annotation.
#   versions: All versions of Kafka and ZooKeeper.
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
