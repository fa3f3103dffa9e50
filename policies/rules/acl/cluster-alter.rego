package sluice.acl

# METADATA
# title: A principal has administrative access to the cluster
# description: |
#   Alter on the cluster resource allows creating ACLs, so the principal can grant itself any
#   permission. ClusterAction allows inter-broker requests. AlterConfigs allows reconfiguring
#   every broker.
# custom:
#   rule: acl/cluster-alter
#   severity: error
#   subjects: [acl]
#   modes: [sidecar, ambient, none]
#   about: [host, operation]
#   symptom: |
#     Principal = User:alice is Allowed operation = ALTER from host = 127.0.0.6 on resource = Cluster:LITERAL:kafka-cluster for request = CreateAcls with resourceRefCount = 1 based on rule MatchingAcl(acl=StandardAcl(resourceType=CLUSTER, resourceName=kafka-cluster, patternType=LITERAL, principal=User:alice, host=*, operation=ALTER, permissionType=ALLOW))
#   signs:
#     - 'resourceType=CLUSTER, ..., operation=ALTER, permissionType=ALLOW'
#   cause: |
#     A tool that needs some cluster permission was granted too much. Listing topics only
#     requires Describe, and idempotent producers only require IdempotentWrite. Kafka logs the
#     symptom only when kafka.authorizer.logger is set to DEBUG.
#   fix: |
#     Grant only the operations that the client needs: Describe, DescribeConfigs, Create or
#     IdempotentWrite. Add administrators to super.users instead.
#   versions: All Kafka versions. The log line is from StandardAuthorizer (KRaft).
#   source: https://kafka.apache.org/documentation/#security_authz_primitives
findings contains {
	"rule": "acl/cluster-alter",
	"fact": "operation",
	"message": "Alter on the cluster lets this principal create ACLs and grant itself any permission",
} if {
	input.operation == "Alter"
	input.resource == "cluster"
	input.permission == "allow"
	input.origin != "role" # acl/broad-role reports the Role
}

findings contains {
	"rule": "acl/cluster-alter",
	"fact": "operation",
	"message": "All on the cluster lets this principal create ACLs and grant itself any permission",
} if {
	input.operation == "All"
	input.resource == "cluster"
	input.permission == "allow"
	input.origin != "role" # acl/broad-role reports the Role
}

findings contains {
	"rule": "acl/cluster-alter",
	"fact": "operation",
	"message": "ClusterAction lets this principal act as a broker and replicate every topic",
} if {
	input.operation == "ClusterAction"
	input.resource == "cluster"
	input.permission == "allow"
	input.origin != "role" # acl/broad-role reports the Role
}

findings contains {
	"rule": "acl/cluster-alter",
	"fact": "operation",
	"severity": "warning",
	"message": "AlterConfigs on the cluster lets this principal reconfigure every broker",
} if {
	input.operation == "AlterConfigs"
	input.resource == "cluster"
	input.permission == "allow"
	input.origin != "role" # acl/broad-role reports the Role
}
