package sluice.identity

# METADATA
# title: Brokers with mesh identity reject ambient clients
# description: |
#   The mesh has a namespace in ambient mode, but the identity of its clients cannot reach the
#   broker. That needs a sidecar that accepts HBONE, and a second EnvoyFilter for each port.
# custom:
#   rule: identity/ambient-clients-rejected
#   severity: warning
#   subjects: [mesh-identity]
#   modes: [sidecar]
#   since: "0.2"
#   proves: outage
#   symptom: |
#     Refused a connection from 10.244.0.17:41312 (by the proxy at 127.0.0.6): no-id: the proxy has no SPIFFE id for the client; the client used plaintext, or its certificate has none
#   cause: |
#     ztunnel sends plaintext to a sidecar that was injected without ISTIO_META_ENABLE_HBONE, such as
#     one that is older than the mesh's ambient profile. Over HBONE, the EnvoyFilter
#     sluice-identity-PORT-hbone passes the client's identity; earlier versions of Sluice did not
#     install it, and it skips sidecars before Istio 1.29.2. Clients with a sidecar are not affected.
#     The rule is silent unless a namespace with istio.io/dataplane-mode: ambient is visible.
#   fix: |
#     Set ISTIO_META_ENABLE_HBONE to "true" in defaultConfig.proxyMetadata of the mesh config, as
#     Istio's ambient profile does, and restart the brokers. For the filter, upgrade Sluice's chart or
#     apply the output of `sluice identity filter`; that needs no restart.
#   versions: Istio in ambient mode, with mesh identity.
#   source: https://istio.io/latest/docs/ambient/architecture/hbone/
findings contains {
	"rule": "identity/ambient-clients-rejected",
	"fact": "problem",
	"message": input.detail,
	"advice": input.remedy,
} if {
	input.problem == "ambient-rejected"
	input.mesh_mode != "ambient"
	input.mesh_mode != "none"
}
