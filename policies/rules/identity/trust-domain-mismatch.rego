package sluice.identity

# METADATA
# title: The configured trust domain is not the mesh's
# description: |
#   The setting identity.trustDomain, or sluice.identity.trust.domains in the broker config,
#   contradicts trustDomain in Istio's mesh config.
# custom:
#   rule: identity/trust-domain-mismatch
#   severity: error
#   subjects: [mesh-identity]
#   modes: [sidecar, ambient, none]
#   since: "0.2"
#   proves: outage
#   symptom: |
#     Refused a connection from 10.244.0.17:41312 (by the proxy at 127.0.0.6): foreign-trust-domain: the client's trust domain is not among sluice.identity.trust.domains
#   cause: |
#     Workload certificates carry the mesh's trust domain, and the plugin rejects every domain
#     that is not listed. trustDomainAliases apply to Istio's policies only, not to Kafka. A
#     common cause is running sluice inject without the mesh config, so that it assumes
#     cluster.local.
#   fix: |
#     Remove identity.trustDomain from the settings. In the broker config and in ACLs, use the
#     mesh's trust domain: sluice.identity.trust.domains, sluice.identity.self and super.users
#     all contain it.
#   versions: All Kafka versions with Sluice's plugin.
#   source: https://github.com/sluice-dev/sluice/blob/main/docs/identity.md#trust-domain
findings contains {
	"rule": "identity/trust-domain-mismatch",
	"fact": "problem",
	"message": input.detail,
	"advice": input.remedy,
} if {
	input.problem == "trust-domain"
	input.impact == "outage"
}
