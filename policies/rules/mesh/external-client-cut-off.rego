package sluice.mesh

# METADATA
# title: External clients cannot use an exposed listener
# description: |
#   A NodePort or LoadBalancer Service, or the type of a Strimzi listener, exposes a listener outside
#   the cluster, but a client there cannot connect to it, or to the address that a broker advertises.
# custom:
#   rule: mesh/external-client-cut-off
#   severity: warning
#   subjects: [connection]
#   modes: [sidecar, ambient, none]
#   about: [because, target]
#   since: "0.3"
#   proves: outage
#   symptom: |
#     Failed to resolve 'kafka-0.kafka-headless.events.svc.cluster.local:9092': nodename nor servname provided, or not known
#   signs:
#     - 'Failed to resolve ....svc...: nodename nor servname provided'
#   cause: |
#     Typical causes are an advertised name that only resolves in the cluster, an advertised port
#     that the broker's Service does not have, one Service for several brokers, and STRICT mTLS or a
#     policy on the listener's port. A Strimzi listener of type ingress also needs TLS passthrough,
#     which Istio does not offer for Ingress resources, and ingress-nginx only with
#     --enable-ssl-passthrough. This is a warning, because a proxy or Gateway that is not among the
#     manifests may serve these clients.
#   fix: |
#     Run sluice can-connect to see which step fails and how to fix it. External clients need their
#     own listener with authentication, on which each broker advertises an address that leads only
#     to it; see docs/external-access.md. If there are no external clients, change the Service to
#     ClusterIP.
#   versions: All versions.
#   source: https://github.com/strimzi/strimzi-kafka-operator/issues/4966
findings contains {
	"rule": "mesh/external-client-cut-off",
	"fact": "because",
	"message": sprintf("external clients cannot use %s: %s", [input.target, input.because]),
	"advice": input.mend,
} if {
	input.client_kind == "external"
}
