package sluice.acl

# METADATA
# title: MirrorMaker's ACL sync can widen access on the target
# description: |
#   MirrorMaker 2 copies topic ACLs by default, but only literal ones. If a principal has an
#   Allow on all topics and a Deny on a prefix, only the Allow arrives, and it can read the
#   mirrored topics that it was denied.
# custom:
#   rule: acl/mirror-syncs-acls
#   severity: warning
#   subjects: [mirror]
#   modes: [sidecar, ambient, none]
#   since: "0.2"
#   proves: risk
#   symptom: |
#     ERROR Scheduler for MirrorSourceConnector caught exception in scheduled task: syncing topic ACLs
#   signs:
#     - 'caught exception in scheduled task: syncing topic ACLs'
#   cause: |
#     sync.topic.acls.enabled defaults to true. MirrorMaker drops prefixed ACLs, Allows for Write,
#     and all ACLs on groups and transactional IDs, and never removes a revoked ACL. It needs Alter
#     on the target cluster, which lets it grant anything. It only logs an error if the sync fails.
#     If the source has no authorizer, nothing is copied until one is added. It also copies Sluice's
#     ownership receipts. Those of a Roles controller with its default owner name are recognized as
#     copies. Any other makes the target keep an ACL after its own Role is deleted.
#   fix: |
#     Apply the same Roles or ACLs to both clusters, and set sync.topic.acls.enabled to false. In
#     a KafkaMirrorMaker2, it belongs in sourceConnector.config. The ACLs that were already copied
#     stay; `sluice acl diff` shows them. To remove those that Sluice wrote on the source, run
#     `sluice acl apply /dev/null --live --owner SOURCE_OWNER --prune --allow-empty` against the
#     target. See docs/failover.md.
#   versions: MirrorMaker 2, all versions.
#   source: https://kafka.apache.org/documentation/#georeplication
findings contains {
	"rule": "acl/mirror-syncs-acls",
	"fact": "syncs_acls",
	"message": sprintf("MirrorMaker copies ACLs from %s to %s without prefixed denies, which can widen access on %s", [input.source, input.target, input.target]),
} if {
	input.syncs_acls == "yes"
}

findings contains {
	"rule": "acl/mirror-syncs-acls",
	"fact": "syncs_acls",
	"severity": "info",
	"message": "it is unknown whether MirrorMaker copies ACLs, because its config cannot be fully read",
	"advice": "Make sure that sync.topic.acls.enabled is false. For Sluice to check it, write the config without variables, and include its ConfigMap in the checked files or in --context-file.",
} if {
	input.syncs_acls == "unknown"
}
