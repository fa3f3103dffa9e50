package sluice.security

# METADATA
# title: Passwords are sent unencrypted
# description: |
#   SASL/PLAIN sends the password itself. The listener uses SASL_PLAINTEXT, and there is no
#   sidecar to encrypt the connection.
# custom:
#   rule: security/password-over-plaintext
#   severity: error
#   subjects: [broker, controller]
#   modes: [none]
#   about: [password_listener_in_clear]
#   symptom: |
#     Using SASL mechanism 'PLAIN' provided by client
#   signs:
#     - 'Using SASL mechanism ''PLAIN'' provided by client'
#   cause: |
#     SASL_PLAINTEXT is safe inside the mesh, where istio-proxy encrypts traffic. This pod has
#     no sidecar, because it opts out or its namespace does not enable injection, and it is not
#     in ambient mode. Kafka logs the symptom at DEBUG, including on encrypted listeners.
#   fix: Add the pod to the mesh, use SASL_SSL, or use SCRAM, which does not send the password.
#   versions: All Kafka versions.
#   source: https://kafka.apache.org/documentation/#security_sasl_plain_production
findings contains {
	"rule": "security/password-over-plaintext",
	"fact": "password_listener_in_clear",
	"message": sprintf("passwords for listener %s of %s are sent unencrypted: it has no TLS, and the pod is not in the mesh", [input.password_listener_in_clear, input.container]),
} if {
	input.in_mesh == "no"
	input.password_listener_in_clear != ""
	input.mesh_mode != "ambient"
}
