package sluice.security

# METADATA
# title: Strimzi's internal ports admit any client as a super user
# description: |
#   Since Strimzi 1.3, the annotation strimzi.io/internal-cluster-security can turn authentication
#   off on ports 9090 and 9091. It is an error unless both ports are STRICT, and AuthorizationPolicies
#   limit them to the service accounts of Strimzi's components. It is a warning if the authentication
#   type is not known to Sluice, or if the policies cannot be evaluated.
# custom:
#   rule: security/strimzi-ports-open
#   severity: error
#   subjects: [strimzi-internal-port]
#   modes: [sidecar, ambient, none]
#   since: "0.3"
#   proves: open-access
#   about: [internal_port, open_to_others_detail]
#   symptom: |
#     Warning: sluice security/strimzi-ports-open: any client that reaches port 9091 is a super user
#   signs:
#     - 'any client that reaches port ... is a super user'
#   cause: |
#     Without internal authentication, Strimzi makes ANONYMOUS a super user, so a client of these
#     ports can read, change and delete everything. Strimzi's NetworkPolicy goes by pod labels, and
#     by default admits the Cluster Operator's label from any namespace.
#   fix: |
#     Run the Cluster Operator and all of the cluster's components in the mesh. Then apply the
#     PeerAuthentication and the AuthorizationPolicy that `sluice companions` generates from the Kafka
#     resource and the operator's Deployment, without the annotation istio.io/dry-run. If such policies
#     exist already, pass them and the Deployment with --context-file.
#   versions: Strimzi 1.3 and later.
#   source: https://github.com/sluice-dev/sluice/blob/main/docs/strimzi.md#without-internal-authentication
findings contains {
	"rule": "security/strimzi-ports-open",
	"fact": "open_to_others",
	"message": sprintf(
		"any client that reaches port %d is a super user, because %s, and %s",
		[input.internal_port, input.unauthenticated_detail, input.open_to_others_detail],
	),
} if {
	input.open_to_others == "yes"
	input.unauthenticated == "yes"
}

findings contains {
	"rule": "security/strimzi-ports-open",
	"fact": "open_to_others",
	"severity": "warning",
	"message": sprintf(
		"whether port %d admits other clients as super users is unknown: %s, and %s",
		[input.internal_port, input.unauthenticated_detail, input.open_to_others_detail],
	),
} if {
	input.unauthenticated == "unknown"
	input.open_to_others != "no"
}

findings contains {
	"rule": "security/strimzi-ports-open",
	"fact": "open_to_others",
	"severity": "warning",
	"message": sprintf(
		"whether port %d admits other clients as super users is unknown: %s, and %s",
		[input.internal_port, input.unauthenticated_detail, input.open_to_others_detail],
	),
} if {
	input.open_to_others == "unknown"
	input.unauthenticated == "yes"
}
