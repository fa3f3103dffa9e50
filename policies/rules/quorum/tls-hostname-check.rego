package sluice.quorum

# METADATA
# title: ZooKeeper quorum hostname verification fails behind istio-proxy
# description: |
#   With quorum TLS, ZooKeeper verifies a peer's certificate against the connection's source
#   address. Behind istio-proxy, that address is 127.0.0.6, which no certificate lists.
# custom:
#   rule: quorum/tls-hostname-check
#   severity: error
#   subjects: [zookeeper]
#   modes: [sidecar]
#   symptom: |
#     Failed to verify host address: 127.0.0.6
#     Failed to verify hostname: 127.0.0.6
#     Failed to verify hostname: localhost  (Istio before 1.10)
#     java.security.cert.CertificateException: Failed to verify both host address and host name
#   signs:
#     - 'Failed to verify host address: 127.0.0.'
#     - 'Failed to verify hostname: 127.0.0.'
#     - 'Failed to verify hostname: localhost'
#     - 'Failed to verify both host address and host name'
#   cause: |
#     With sslQuorum=true, a server verifies peers on ports 2888 and 3888, first by source
#     address and then by its reverse DNS name. The sidecar connects from 127.0.0.6 (127.0.0.1
#     before Istio 1.10), so every peer is rejected and the quorum never forms. Since 3.9.0,
#     fips-mode is enabled by default, which skips the check.
#   fix: |
#     Set sslQuorum=false and rely on mesh mTLS, or exclude the quorum ports with
#     traffic.sidecar.istio.io/excludeInboundPorts and excludeOutboundPorts. Alternatively, set
#     ssl.quorum.hostnameVerification=false, which still validates certificates but not their
#     hostnames.
#   versions: ZooKeeper 3.5.5 to 3.8, and later versions with fips-mode=false.
#   source: https://github.com/istio/istio/issues/19280
findings contains {
	"rule": "quorum/tls-hostname-check",
	"fact": "quorum_checks_names",
	"message": sprintf("%s verifies peer addresses against their certificates, but behind istio-proxy every peer is 127.0.0.6", [input.container]),
} if {
	input.quorum_checks_names == "yes"
	input.in_mesh != "no"
}
