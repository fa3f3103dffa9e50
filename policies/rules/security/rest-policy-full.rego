package sluice.security

# METADATA
# title: The policy of a REST API is nearly full
# description: |
#   The AuthorizationPolicy of Kafka Connect or a registry uses 80% of its capacity or more. A full
#   policy keeps the access in force, and denies the clients of new RoleBindings.
# custom:
#   rule: security/rest-policy-full
#   severity: warning
#   subjects: [rest-api]
#   modes: [sidecar, ambient, none]
#   about: [rest_resource]
#   since: "0.4"
#   proves: risk
#   symptom: |
#     Warning TooManyACLs RoleBinding/checkout AuthorizationPolicy kafka/registry-rest-api: the policy is full, so it keeps the access in force and adds none
#   cause: |
#     The policy lists the names of each service account, and must fit in one Kubernetes object. Every
#     Role that reads or writes a topic takes room on a registry, even if its client uses no schemas.
#   fix: |
#     Delete unused RoleBindings, and replace single names with prefixes such as shop.*. The annotation
#     kafka.sluice.dev/role-namespaces limits a server to some teams. A policy that Sluice 0.3 printed
#     holds several times more after you print it again with sluice companions.
#   versions: All versions of Kafka Connect, Confluent Schema Registry and Apicurio Registry.
#   source: https://istio.io/latest/docs/reference/config/security/authorization-policy/
findings contains {
	"rule": "security/rest-policy-full",
	"fact": "rest_policy_fill",
	"message": sprintf("its policy for %ss uses %d%% of its capacity, %s; %s", [input.rest_resource, input.rest_policy_fill, effect[input.rest_policy_refused > 0], remedy[input.rest_policy_old]]),
} if {
	input.subject == "rest-api"
	input.rest_policy_fill >= 80
	effect := {
		true: sprintf("and has no room for %d of the RoleBindings", [input.rest_policy_refused]),
		false: "and takes no new grants once it is full",
	}
	remedy := {
		true: "it has the format of Sluice 0.3, so print it again with sluice companions",
		false: "delete unused RoleBindings, or replace single names with prefixes",
	}
}
