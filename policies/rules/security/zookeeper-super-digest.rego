package sluice.security

# METADATA
# title: The manifest contains ZooKeeper's superuser password hash
# description: |
#   The superuser password bypasses all ZooKeeper ACLs. The digest is a plain SHA-1 hash, so a
#   short password is easy to recover.
# custom:
#   rule: security/zookeeper-super-digest
#   severity: warning
#   subjects: [zookeeper]
#   modes: [sidecar, ambient, none]
#   secret: true
#   symptom: |
#     java -Dzookeeper.DigestAuthenticationProvider.superDigest=... org.apache.zookeeper.server.quorum.QuorumPeerMain
#   signs:
#     - 'zookeeper.DigestAuthenticationProvider.superDigest='
#   cause: |
#     The option is set in an environment variable or on the command line, where anyone who can
#     read the pod can see it. It is meant for recovery.
#   fix: Remove the option after the recovery. If it must stay, load the variable from a Secret.
#   unwaivable: The hash is already exposed, so the password must be rotated immediately.
#   versions: All ZooKeeper versions.
#   source: https://zookeeper.apache.org/doc/current/zookeeperAdmin.html#sc_authOptions
findings contains {
	"rule": "security/zookeeper-super-digest",
	"fact": "super_digest",
	"message": sprintf("%s exposes the hash of ZooKeeper's superuser password", [input.container]),
} if {
	input.super_digest == true
}
