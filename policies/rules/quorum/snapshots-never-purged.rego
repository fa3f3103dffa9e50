package sluice.quorum

# METADATA
# title: ZooKeeper never purges old snapshots
# description: Snapshots and transaction logs accumulate until the volume is full.
# custom:
#   rule: quorum/snapshots-never-purged
#   severity: warning
#   subjects: [zookeeper]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     Severe unrecoverable error, from thread : SyncThread:1
#     java.io.IOException: No space left on device
#   signs:
#     - 'Severe unrecoverable error, from thread : SyncThread'
#   cause: |
#     autopurge.purgeInterval defaults to 0, which disables purging. ZooKeeper stops when its
#     volume is full. The sidecar keeps running, so the pod may still look healthy.
#   fix: |
#     Set autopurge.purgeInterval to 24 (hours), and keep the default of retaining three
#     snapshots.
#   versions: ZooKeeper 3.4.0 and later.
#   source: https://zookeeper.apache.org/doc/current/zookeeperAdmin.html#Ongoing+Data+Directory+Cleanup
findings contains {
	"rule": "quorum/snapshots-never-purged",
	"fact": "snapshots_purged",
	"message": sprintf("%s never purges old snapshots, so its volume will fill up", [input.container]),
	"fix": {"set": "24"},
} if {
	input.snapshots_purged == "no"
}
