package sluice.mesh

# METADATA
# title: A client does not come through to its servers
# description: |
#   What the client's proxy sends, the servers' pods do not take, or a policy keeps the client out.
#   Its connection is closed before Kafka or ZooKeeper sees it.
# custom:
#   rule: mesh/client-cut-off
#   severity: error
#   subjects: [connection]
#   symptom: |
#     Connection to node -1 (kafka.events/10.96.12.7:9092) terminated during authentication. This may happen due to any of the following reasons
#     "- - -" 0 - rbac_access_denied_matched_policy[none] - "-" 0 0 0 - "-" "-" "-" "-" "-" inbound|9092|| -
#   cause: |
#     A DestinationRule for all hosts makes proxies add the mesh's mTLS, also towards pods without a
#     sidecar. A PeerAuthentication demands it of clients that have none. An AuthorizationPolicy names
#     others; or it denies by paths and methods, which connections of Kafka do not have, so that Istio
#     leaves these out, and the rest of the rule fits everybody.
#   fix: |
#     sluice can-connect tells the connection step by step, and what lets it through: a DestinationRule
#     with tls.mode DISABLE for servers without a sidecar, a sidecar for the client, its service account
#     in the policy, or ports of HTTP servers in one that denies.
#   versions: All versions of Istio.
#   source: https://github.com/istio/istio/issues/4524
findings contains {
	"rule": "mesh/client-cut-off",
	"fact": "because",
	"message": input.because,
	"advice": input.mend,
	"fix": {"fact": "lacks_rule", "set": false},
} if {
	input.cut_off == true
	input.client_kind == "client"
}
