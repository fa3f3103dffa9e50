package sluice.security

# METADATA
# title: ZooKeeper ignores its ACLs
# description: |
#   With skipACL=yes, any client can read, modify and delete everything in ZooKeeper,
#   including Kafka's topics, ACLs and users.
# custom:
#   rule: security/zookeeper-skips-acls
#   severity: error
#   subjects: [zookeeper]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     zookeeper.skipACL=="yes", ACL checks will be skipped
#   signs:
#     - 'zookeeper.skipACL=="yes", ACL checks will be skipped'
#   cause: |
#     skipACL is meant for recovery, and is set in zoo.cfg or as a JVM option. Pravega's
#     operator sets it for every cluster, after any user-supplied config.
#   fix: |
#     Remove skipACL. That is not possible with Pravega's operator. There, add an
#     AuthorizationPolicy that restricts port 2181 to the service accounts that need ZooKeeper,
#     including the operator's, and then waive this finding.
#   versions: All ZooKeeper versions.
#   source: https://zookeeper.apache.org/doc/current/zookeeperAdmin.html#sc_authOptions
findings contains {
	"rule": "security/zookeeper-skips-acls",
	"fact": "skips_acls",
	"message": sprintf("%s ignores ZooKeeper ACLs: any client can read, modify and delete all data", [input.container]),
} if {
	input.skips_acls == true
	input.operator_skips_acls == false
}

findings contains {
	"rule": "security/zookeeper-skips-acls",
	"fact": "skips_acls",
	"severity": "warning",
	"message": "Pravega's operator disables ZooKeeper ACLs: any client that can connect can read, modify and delete all data",
} if {
	input.skips_acls == true
	input.operator_skips_acls == true
}
