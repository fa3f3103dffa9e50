package sluice.identity

# METADATA
# title: An unauthenticated listener is exposed outside the cluster
# description: |
#   The listener does not authenticate clients. istio-proxy authenticates connections inside
#   the mesh, but nothing does so for a node port or load balancer.
# custom:
#   rule: identity/open-listener-outside
#   severity: warning
#   subjects: [broker, strimzi-listener, koperator-listener]
#   modes: [sidecar, ambient, none]
#   about: [open_listener_refuses, open_listener]
#   symptom: |
#     "securityProtocol":"PLAINTEXT","principal":"User:ANONYMOUS","listener":"EXTERNAL"
#   signs:
#     - '"principal":"User:ANONYMOUS","listener":"EXTERNAL'
#   cause: |
#     A NodePort or LoadBalancer Service, a hostPort, or an operator's external listener exposes
#     the port. The listener uses plaintext, or TLS without ssl.client.auth=required, which
#     encrypts traffic but accepts any client. If the mesh requires mTLS on the port, or the
#     listener uses mesh identity, external clients cannot connect at all. The log line is from
#     kafka.request.logger at DEBUG.
#   fix: |
#     Expose a separate listener that uses SASL_SSL, or SSL with ssl.client.auth=required, and
#     exclude its port from istio-proxy. Alternatively, put an authenticating gateway in front
#     of it. If there are no external clients, change the Service to ClusterIP.
#   versions: All Kafka versions.
#   source: https://istio.io/latest/docs/ops/configuration/traffic-management/
findings contains {
	"rule": "identity/open-listener-outside",
	"fact": "open_listener",
	"message": "anyone outside the cluster can connect to this listener without authenticating",
} if {
	input.listener_offered == true
	input.open_listener_refuses == false
}

findings contains {
	"rule": "identity/open-listener-outside",
	"fact": "open_listener",
	"message": "this listener is exposed outside the cluster, but rejects clients without a mesh certificate",
} if {
	input.open_listener_refuses == true
}
