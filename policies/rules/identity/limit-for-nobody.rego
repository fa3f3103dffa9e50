package sluice.identity

# METADATA
# title: A client limit names a client that does not exist
# description: The namespace or service account does not exist, so the limit throttles no client.
# custom:
#   rule: identity/limit-for-nobody
#   severity: info
#   subjects: [client-limit]
#   modes: [sidecar, ambient, none]
#   since: "0.1"
#   symptom: |
#     INFO Loaded client limits from /etc/sluice/limits/limits.properties
#   cause: |
#     The name is misspelled, the application was moved or removed, or the limit was added
#     before the client. Manifests rarely include every namespace and service account, so the
#     rule only checks against lists from the cluster. To enable it, pass the output of
#     `sluice context export` to `sluice check` with --context-file.
#   fix: |
#     Use the namespace of the client's pods and the service account from their
#     spec.serviceAccountName.
#   versions: All Kafka versions, with Sluice's plugin.
#   source: https://github.com/sluice-dev/sluice/blob/main/docs/monitoring.md#limit-clients
findings contains {
	"rule": "identity/limit-for-nobody",
	"fact": "client",
	"message": sprintf("this limit matches no client: the cluster has no %s", [input.client]),
} if {
	input.client_exists == "no"
}
