package sluice.security

# METADATA
# title: This ZooKeeper version allows bypassing quorum SASL
# description: |
#   Quorum SASL is enabled, but this version accepts a peer that omits part of its SASL ID.
#   That peer can then read and modify all data.
# custom:
#   rule: security/zookeeper-quorum-sasl-bypass
#   severity: error
#   subjects: [zookeeper]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     CVE-2023-44981
#   signs:
#     - 'CVE-2023-44981'
#   cause: |
#     quorum.auth.enableSasl is true on a version before 3.7.2, 3.8.0 to 3.8.2, or 3.9.0. Image
#     scanners report the CVE.
#   fix: |
#     Upgrade to ZooKeeper 3.7.2, 3.8.3, 3.9.1 or later. Until then, restrict the quorum ports
#     to ZooKeeper with an AuthorizationPolicy.
#   versions: ZooKeeper before 3.7.2, 3.8.0 to 3.8.2, 3.9.0.
#   source: https://zookeeper.apache.org/security.html#CVE-2023-44981
findings contains {
	"rule": "security/zookeeper-quorum-sasl-bypass",
	"fact": "zookeeper_version",
	"message": sprintf("ZooKeeper %s lets any peer bypass SASL and join the quorum (CVE-2023-44981)", [input.zookeeper_version]),
} if {
	input.quorum_ignores_sasl == true
	input.quorum_sasl == true
}
