package sluice.security

# METADATA
# title: The broker certificate does not allow client authentication
# description: |
#   Brokers and controllers present their listener's certificate when they connect to each
#   other. This certificate is only valid for servers, so they reject each other.
# custom:
#   rule: security/certificate-for-servers-alone
#   severity: error
#   subjects: [certificate]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     sun.security.validator.ValidatorException: Extended key usage does not permit use for TLS client authentication
#   signs:
#     - 'Extended key usage does not permit use for TLS client authentication'
#   cause: |
#     spec.usages has "server auth" but not "client auth", and the inter-broker listener
#     requests client certificates.
#   fix: Add "client auth" to spec.usages.
#   versions: All versions.
#   source: https://cert-manager.io/docs/reference/api-docs/#cert-manager.io/v1.KeyUsage
findings contains {
	"rule": "security/certificate-for-servers-alone",
	"fact": "lacks_client_usage",
	"message": sprintf("brokers reject each other: certificate %s is only valid for server auth, but they also use it as a client certificate", [input.certificate]),
	"fix": {"add": "client auth"},
} if {
	input.lacks_client_usage == true
}
