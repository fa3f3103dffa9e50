package sluice.mesh

# METADATA
# title: No gateway routes external clients to the brokers
# description: |
#   The pods request external access through a gateway, but the manifests contain neither a
#   Gateway nor per-broker Services.
# custom:
#   rule: mesh/exposed-without-gateway
#   severity: warning
#   subjects: [broker]
#   modes: [sidecar, ambient, none]
#   since: "0.1"
#   symptom: |
#     Failed to resolve 'kafka-0.kafka.example.com:443': Name or service not known
#   cause: |
#     The annotation sluice.dev/expose adds a listener that advertises a hostname per broker
#     under a domain. A gateway must accept connections for those hostnames and route each one
#     to its broker.
#   fix: |
#     Generate the Gateway, VirtualService, Services and policy with `sluice companions` or
#     `sluice check --complete --fix`. Point the DNS records for the domain and all its
#     subdomains at the gateway.
#   versions: All versions.
#   source: https://istio.io/latest/docs/tasks/traffic-management/ingress/ingress-sni-passthrough/
findings contains {
	"rule": "mesh/exposed-without-gateway",
	"fact": "lacks_way_outside",
	"message": "brokers advertise external hostnames that no gateway route matches",
	"fix": {"set": false},
} if {
	input.lacks_way_outside == true
}
