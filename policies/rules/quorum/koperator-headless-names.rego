package sluice.quorum

# METADATA
# title: Koperator's certificate lacks the controllers' headless hostnames
# description: |
#   With headlessServiceEnabled, the nodes reach a KRaft controller under the Service
#   NAME-controller-headless. The certificate that Koperator issues only covers NAME-headless.
# custom:
#   rule: quorum/koperator-headless-names
#   severity: error
#   subjects: [koperator-node-listener]
#   modes: [sidecar, ambient, none]
#   about: [certificate_lacks_names]
#   since: "0.3"
#   proves: outage
#   symptom: |
#     javax.net.ssl.SSLHandshakeException: No subject alternative DNS name matching events-1.events-controller-headless.streams.svc.cluster.local found.
#   signs:
#     - 'No subject alternative DNS name matching ...-controller-headless.'
#   cause: |
#     Kafka checks the hostname on every TLS connection between nodes, so the controllers
#     reject each other and never elect a leader.
#   fix: |
#     Set headlessServiceEnabled: false. Or give the controller listener a certificate of your
#     own in serverSSLCertSecret, with *.NAME-controller-headless.NAMESPACE.svc.cluster.local.
#   versions: Koperator with KRaft, up to 0.29.0 at least. This follows from its source and was not run.
#   source: https://github.com/adobe/koperator/blob/0.29.0/pkg/util/pki/common.go
findings contains {
	"rule": "quorum/koperator-headless-names",
	"fact": "certificate_lacks_names",
	"message": sprintf("listener %s uses TLS, but Koperator's certificate lacks the controllers' headless hostnames", [input.listener]),
	"advice": "set headlessServiceEnabled: false",
} if {
	input.certificate_lacks_names == true
}
