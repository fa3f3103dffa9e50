package sluice.mesh

# METADATA
# title: An AuthorizationPolicy for ambient pods uses cluster.local in another trust domain
# description: |
#   A sidecar reads cluster.local in a principal as the mesh's trust domain. ztunnel compares it
#   literally, so the principal matches no client.
# custom:
#   rule: mesh/literal-trust-domain
#   severity: warning
#   subjects: [connection]
#   modes: [ambient]
#   about: [because]
#   since: "0.2"
#   proves: outage
#   symptom: |
#     error access connection complete dst.addr=10.244.0.9:15008 direction="inbound" error="connection closed due to policy rejection: allow policies exist, but none allowed"
#   cause: |
#     An ALLOW rule no longer admits the clients that it lists. A DENY rule with notPrincipals denies all
#     clients and the brokers themselves, and one with principals denies nothing. Dry-run policies are
#     reported too; earlier versions of sluice companions generated such a DENY policy.
#   fix: |
#     Write the mesh's trust domain, which works with sidecars and ztunnel, or use serviceAccounts and
#     notServiceAccounts, which need no domain.
#   versions: Seen with Istio 1.31.
#   source: https://github.com/istio/ztunnel/issues/1260
findings contains {
	"rule": "mesh/literal-trust-domain",
	"fact": "because",
	"message": input.because,
	"advice": input.mend,
} if {
	input.obstacle == "literal-domain"
	input.mesh_mode == "ambient"
}
