package sluice.security

# METADATA
# title: TLS allows an insecure cipher suite
# description: |
#   The cipher suite has no encryption, no authentication or a broken cipher: NULL, anon,
#   EXPORT, RC4, RC2, DES or 3DES.
# custom:
#   rule: security/broken-cipher
#   severity: warning
#   subjects: [broker, controller, zookeeper, connect, mirrormaker]
#   modes: [sidecar, ambient, none]
#   about: [broken_cipher]
#   symptom: |
#     javax.net.ssl.SSLHandshakeException: no cipher suites in common
#   signs:
#     - 'SSLHandshakeException: no cipher suites in common'
#   cause: |
#     A config property enables the suite, so it can be negotiated if the peer also allows it.
#     Current Java versions disable most of these suites, so a connection fails if no other
#     suite is available.
#   fix: |
#     Remove the property, or list only AES-GCM or CHACHA20 suites, such as
#     TLS_AES_256_GCM_SHA384.
#   versions: All versions.
#   source: https://www.rfc-editor.org/rfc/rfc9325
findings contains {
	"rule": "security/broken-cipher",
	"fact": "broken_cipher",
	"message": sprintf("%s allows the insecure cipher suite %s", [input.container, input.broken_cipher]),
	"fix": {"remove": input.broken_cipher},
} if {
	input.allows_broken_cipher == true
}
