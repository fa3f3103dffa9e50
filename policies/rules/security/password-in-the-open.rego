package sluice.security

# METADATA
# title: The manifest contains a plaintext password
# description: |
#   A password is set inline in an environment variable, an argument or a ConfigMap. Anyone
#   who can read the object, or the repository that it comes from, can see it.
# custom:
#   rule: security/password-in-the-open
#   severity: warning
#   subjects: [credential]
#   modes: [sidecar, ambient, none]
#   secret: true
#   symptom: |
#     jvm.args = -Xms256M, -Xmx2G, -Djavax.net.ssl.keyStorePassword=...
#   signs:
#     - '-Djavax.net.ssl.keyStorePassword='
#   cause: |
#     Kafka logs passwords as [hidden], but anyone who can read pods can see them, and they
#     appear in the audit log, backups and version control history. Kafka Connect also logs its
#     JVM options, including passwords. The rule ignores truststore passwords, which protect
#     nothing secret, and the keystore passwords that Koperator generates, which you cannot move.
#   fix: |
#     Move the password to a Secret. Reference it with secretKeyRef, or mount it and use a
#     config provider, as in ${file:/mnt/kafka/passwords.properties:keystore}. Then rotate the
#     password.
#   unwaivable: The password is already exposed and must be rotated immediately.
#   versions: All versions.
#   source: https://kubernetes.io/docs/concepts/configuration/secret/
findings contains {
	"rule": "security/password-in-the-open",
	"fact": "name",
	"message": sprintf("%s of %s exposes a password to anyone who can read this manifest", [input.name, input.container]),
} if {
	input.form == "password"
}

findings contains {
	"rule": "security/password-in-the-open",
	"fact": "name",
	"severity": "error",
	"message": sprintf("%s of %s exposes a private key to anyone who can read this manifest", [input.name, input.container]),
} if {
	input.form == "key"
}
