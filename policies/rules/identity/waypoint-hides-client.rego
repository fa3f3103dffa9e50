package sluice.identity

# METADATA
# title: A waypoint hides the identity of ambient clients from the brokers
# description: |
#   A waypoint opens its own connection to the broker. A listener with mesh identity then sees the
#   waypoint's service account for every ambient client, and the clients' ACLs do not apply.
# custom:
#   rule: identity/waypoint-hides-client
#   severity: error
#   subjects: [mesh-identity]
#   modes: [sidecar]
#   since: "0.2"
#   proves: open-access
#   symptom: |
#     Principal = User:spiffe://cluster.local/ns/events/sa/waypoint is Denied operation = DESCRIBE from host = 127.0.0.6 on resource = Topic:LITERAL:orders for request = Metadata with resourceRefCount = 1 based on rule DefaultDeny
#   signs:
#     - 'Principal = User:spiffe://.../sa/waypoint is Denied'
#   cause: |
#     The label istio.io/use-waypoint is on the brokers' namespace, Service or pods. By default a
#     waypoint only handles Services with a cluster IP, so the bootstrap connection passes through
#     it and the client fails with TopicAuthorizationException. Clients with a sidecar do not use
#     waypoints. The finding is a warning if no namespace or workload in ambient mode is visible, or
#     if the waypoint's Gateway is not, as in the webhook.
#   fix: |
#     Label the brokers' Services with istio.io/use-waypoint: none, and their pod template too if the
#     waypoint handles workloads. With Strimzi, set the label in template.bootstrapService of
#     spec.kafka. AuthorizationPolicies that target the waypoint then no longer apply, so select the
#     broker pods instead. Do not grant permissions to the waypoint: all of its clients would get them.
#   versions: Istio in ambient mode, with mesh identity.
#   source: https://istio.io/latest/docs/ambient/usage/waypoint/
findings contains {
	"rule": "identity/waypoint-hides-client",
	"fact": "problem",
	"message": input.detail,
	"advice": input.remedy,
} if {
	input.problem == "waypoint"
	input.impact == "outage"
	input.mesh_mode != "ambient"
	input.mesh_mode != "none"
}

findings contains {
	"rule": "identity/waypoint-hides-client",
	"fact": "problem",
	"severity": "warning",
	"message": input.detail,
	"advice": input.remedy,
} if {
	input.problem == "waypoint"
	input.impact == "possible"
	input.mesh_mode != "ambient"
	input.mesh_mode != "none"
}
