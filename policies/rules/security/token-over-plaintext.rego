package sluice.security

# METADATA
# title: Service account tokens are sent unencrypted
# description: |
#   OAUTHBEARER sends the token itself. Any process that reads it on the network can use Kafka as
#   that service account until the token expires.
# custom:
#   rule: security/token-over-plaintext
#   severity: error
#   subjects: [token-listener]
#   modes: [sidecar, ambient, none]
#   about: [token_encryption]
#   since: "0.3"
#   proves: open-access
#   symptom: |
#     "securityProtocol":"SASL_PLAINTEXT","principal":"User:system:serviceaccount:shop:checkout","listener":"TOKENS"
#   cause: |
#     The listener uses SASL_PLAINTEXT, and the brokers are outside the mesh, the port bypasses
#     their sidecar, or it is offered outside the cluster. If the mesh only lacks STRICT mTLS, a
#     client without a sidecar sends its token in plaintext, and the severity is warning.
#   fix: Use SASL_SSL, or keep the listener inside the mesh and require STRICT mTLS on its port.
#   versions: All Kafka versions.
#   source: https://kafka.apache.org/documentation/#security_sasl_oauthbearer_security
findings contains {
	"rule": "security/token-over-plaintext",
	"fact": "token_encryption",
	"message": sprintf("tokens for listener %s are sent unencrypted: it has no TLS, and no mesh protects its port", [input.listener]),
} if {
	input.token_encryption == "none"
}

findings contains {
	"rule": "security/token-over-plaintext",
	"fact": "token_encryption",
	"severity": "warning",
	"message": sprintf("clients outside the mesh send their tokens to listener %s unencrypted: it has no TLS, and mTLS is not STRICT", [input.listener]),
} if {
	input.token_encryption == "optional"
}

findings contains {
	"rule": "security/token-over-plaintext",
	"fact": "token_encryption",
	"severity": "info",
	"message": sprintf("listener %s has no TLS, and it is unknown whether a mesh encrypts its tokens; add the Namespace and the PeerAuthentications with --context-file", [input.listener]),
} if {
	input.token_encryption == "unknown"
}
