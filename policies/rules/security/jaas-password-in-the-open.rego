package sluice.security

# METADATA
# title: A JAAS config contains a plaintext password
# description: |
#   sasl.jaas.config holds a client's username and password or, on a PLAIN listener, those of
#   all clients. Here it is set inline instead of coming from a Secret.
# custom:
#   rule: security/jaas-password-in-the-open
#   severity: warning
#   subjects: [credential]
#   modes: [sidecar, ambient, none]
#   about: [form]
#   secret: true
#   symptom: |
#     KAFKA_SASL_JAAS_CONFIG:  org.apache.kafka.common.security.plain.PlainLoginModule required username="kafka" password="..."
#   signs:
#     - 'LoginModule required ...password='
#   cause: |
#     Kafka logs sasl.jaas.config = [hidden], but anyone who can read the pod or the ConfigMap
#     can see the value. It also appears in `kubectl describe pod`, backups and version control
#     history.
#   fix: |
#     Load the whole value from a Secret with secretKeyRef, load only the password with a config
#     provider, or mount a JAAS file from a Secret and set -Djava.security.auth.login.config.
#     Then rotate the password.
#   unwaivable: The password is already exposed and must be rotated immediately.
#   versions: All versions.
#   source: https://kafka.apache.org/documentation/#security_sasl_jaasconfig
findings contains {
	"rule": "security/jaas-password-in-the-open",
	"fact": "name",
	"message": sprintf("%s of %s exposes a password to anyone who can read this manifest", [input.name, input.container]),
} if {
	input.form == "jaas"
	input.name != ""
}

findings contains {
	"rule": "security/jaas-password-in-the-open",
	"fact": "name",
	"message": sprintf("a script of %s exposes a password to anyone who can read this manifest", [input.container]),
} if {
	input.form == "jaas"
	input.name == ""
}
