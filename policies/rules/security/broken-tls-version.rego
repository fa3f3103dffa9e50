package sluice.security

# METADATA
# title: TLS allows an insecure protocol version
# description: |
#   SSL, TLS 1.0 and TLS 1.1 are deprecated because their traffic can be decrypted or
#   modified.
# custom:
#   rule: security/broken-tls-version
#   severity: warning
#   subjects: [broker, controller, zookeeper, connect, mirrormaker]
#   modes: [sidecar, ambient, none]
#   about: [broken_tls_version]
#   symptom: |
#     javax.net.ssl.SSLHandshakeException: The server selected protocol version TLS10 is not accepted by client preferences
#   signs:
#     - 'The server selected protocol version ... is not accepted by client preferences'
#   cause: |
#     A config property enables the version alongside secure ones, which allows downgrade
#     attacks. Current Java versions disable it, so a connection fails if no other version is
#     available.
#   fix: Remove the property, or set it to TLSv1.3,TLSv1.2.
#   versions: All versions.
#   source: https://www.rfc-editor.org/rfc/rfc8996
findings contains {
	"rule": "security/broken-tls-version",
	"fact": "broken_tls_version",
	"message": sprintf("%s allows %s, which is no longer secure", [input.container, input.broken_tls_version]),
	"fix": {"remove": input.broken_tls_version},
} if {
	input.allows_broken_tls == true
}
