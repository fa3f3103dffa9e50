package sluice.security

# METADATA
# title: The server does not reload its renewed certificate
# description: |
#   cert-manager renews the certificate in its Secret, and the mounted file is updated. The
#   server only reads its keystore at startup, so it keeps serving the old certificate until
#   it expires.
# custom:
#   rule: security/certificate-expires-unrenewed
#   severity: warning
#   subjects: [certificate]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     javax.net.ssl.SSLHandshakeException: PKIX path validation failed: java.security.cert.CertPathValidatorException: validity check failed
#   signs:
#     - 'CertPathValidatorException: validity check failed'
#   cause: |
#     Kafka reloads a keystore when its config changes, not when the file changes. ZooKeeper
#     reloads with sslQuorumReloadCertFiles or client.certReload, but a file mounted with
#     subPath is never updated. The certificates of all servers in a cluster expire at about the
#     same time.
#   fix: |
#     Restart the pods when the Secret changes, for example with Stakater Reloader and the
#     annotation reloader.stakater.com/auto: "true". Set spec.renewBefore to more than the
#     duration of a rolling restart. istio-proxy's own certificates are not affected.
#   versions: All versions.
#   source: https://cert-manager.io/docs/usage/certificate/#certificate-renewal
findings contains {
	"rule": "security/certificate-expires-unrenewed",
	"fact": "renewal_arrives",
	"message": sprintf("%s only reads certificate %s at startup, and nothing restarts it after a renewal", [input.container, input.certificate]),
} if {
	input.renewal_arrives == "no"
}
