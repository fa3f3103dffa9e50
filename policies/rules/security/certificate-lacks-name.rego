package sluice.security

# METADATA
# title: The certificate does not cover an advertised hostname
# description: |
#   Clients verify the hostname that they connect to against the certificate. The broker
#   advertises a hostname that the certificate does not list, so verification fails.
# custom:
#   rule: security/certificate-lacks-name
#   severity: error
#   subjects: [certificate]
#   modes: [sidecar, ambient, none]
#   about: [lacking_name]
#   symptom: |
#     java.security.cert.CertificateException: No subject alternative DNS name matching kafka-0.kafka-headless.events.svc.cluster.local found.
#   signs:
#     - 'No subject alternative DNS name matching ... found'
#   cause: |
#     The certificate covers the bootstrap Service, but clients then connect to each broker's
#     hostname in advertised.listeners.
#   fix: |
#     Add the hostname to spec.dnsNames. For a StatefulSet, use a wildcard for all pods, such as
#     "*.kafka-headless.events.svc.cluster.local".
#   versions: All versions.
#   source: https://kafka.apache.org/documentation/#security_configbroker
findings contains {
	"rule": "security/certificate-lacks-name",
	"fact": "lacking_name",
	"message": sprintf("clients reject %s: it advertises %s, which certificate %s does not cover", [input.container, input.lacking_name, input.certificate]),
	"fix": {"add": regex.replace(input.lacking_name, `^[^.]*[$][^.]*`, "*")},
} if {
	input.subject == "certificate"
	input.lacking_name != ""
}
