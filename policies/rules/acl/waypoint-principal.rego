package sluice.acl

# METADATA
# title: A permission for a waypoint applies to all of its clients
# description: |
#   An ACL, super user or RoleBinding names the service account of a waypoint. Every ambient client
#   that connects through the waypoint has that identity, and gets the permission.
# custom:
#   rule: acl/waypoint-principal
#   severity: error
#   subjects: [acl, access, broker, controller, strimzi-super-user]
#   modes: [sidecar, ambient, none]
#   about: [waypoint, resource, resource_name, pattern, host, operation]
#   since: "0.2"
#   proves: open-access
#   symptom: |
#     Principal = User:spiffe://cluster.local/ns/events/sa/waypoint is Allowed operation = WRITE from host = 127.0.0.6 on resource = Topic:LITERAL:orders for request = Produce with resourceRefCount = 1 based on rule MatchingAcl
#   signs:
#     - 'Principal = User:spiffe://.../sa/waypoint is Allowed'
#   cause: |
#     Brokers log the waypoint as the denied principal, so granting it access looks like the fix.
#     Sluice recognizes a waypoint's account by its Gateway, by the label istio.io/use-waypoint on
#     its namespace, or by the default name waypoint in an ambient namespace. A RoleBinding is only
#     reported if its Role is in the manifests. Kafka logs the symptom only when
#     kafka.authorizer.logger is set to DEBUG.
#   fix: |
#     Label the brokers' Services and pods with istio.io/use-waypoint: none, grant the permission to
#     each client's own service account, and then remove the waypoint's.
#   versions: Istio in ambient mode, with mesh identity.
#   source: https://istio.io/latest/docs/ambient/usage/waypoint/
findings contains {
	"rule": "acl/waypoint-principal",
	"fact": "waypoint",
	"message": sprintf("every client of the waypoint %s gets this permission", [input.waypoint]),
} if {
	input.subject == "acl"
	input.waypoint != ""
}

findings contains {
	"rule": "acl/waypoint-principal",
	"fact": "waypoint",
	"message": sprintf("every client of the waypoint %s gets the Kafka permissions of this Role", [input.waypoint]),
} if {
	input.subject == "access"
	input.waypoint != ""
}

findings contains {
	"rule": "acl/waypoint-principal",
	"fact": "waypoint",
	"message": sprintf("every client of the waypoint %s is a super user", [input.waypoint]),
} if {
	input.subject == "broker"
	input.waypoint != ""
}

findings contains {
	"rule": "acl/waypoint-principal",
	"fact": "waypoint",
	"message": sprintf("every client of the waypoint %s is a super user", [input.waypoint]),
} if {
	input.subject == "controller"
	input.waypoint != ""
}

findings contains {
	"rule": "acl/waypoint-principal",
	"fact": "waypoint",
	"message": sprintf("every client of the waypoint %s is a super user", [input.waypoint]),
} if {
	input.subject == "strimzi-super-user"
	input.waypoint != ""
}
