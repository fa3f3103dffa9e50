package sluice.mesh

# METADATA
# title: MirrorMaker's source and target are the same cluster
# description: MirrorMaker replicates a cluster into itself, and then replicates its own output.
# custom:
#   rule: mesh/mirror-reads-itself
#   severity: error
#   subjects: [mirror]
#   modes: [sidecar, ambient, none]
#   since: "0.1"
#   symptom: |
#     INFO Created remote topic here.here.here.orders with 12 partitions. (org.apache.kafka.connect.mirror.MirrorSourceConnector:577)
#   cause: |
#     MirrorMaker detects cycles by topic name, and only skips topics that came from a cluster
#     with the target's alias. If one cluster has two aliases, it fills up: every refresh adds
#     another topic per topic or, if topic names are preserved, the same records are appended
#     repeatedly. This happens easily in a multi-cluster mesh, where a Service with the same
#     name and namespace exists in both clusters and the local one answers.
#   fix: |
#     Set the source to an address that is unique to the remote cluster, such as a differently
#     named Service or its brokers' gateway hostnames. See the multi-cluster section of
#     docs/external-access.md.
#   versions: MirrorMaker 2, all versions.
#   source: https://kafka.apache.org/documentation/#georeplication
findings contains {
	"rule": "mesh/mirror-reads-itself",
	"fact": "reads_itself",
	"message": sprintf("MirrorMaker replicates %s to %s, but they are the same cluster: each replicated topic is replicated again", [input.source, input.target]),
} if {
	input.reads_itself == "topics"
}

findings contains {
	"rule": "mesh/mirror-reads-itself",
	"fact": "reads_itself",
	"message": sprintf("MirrorMaker replicates %s to %s, but they are the same cluster: each topic's records are appended to it again", [input.source, input.target]),
} if {
	input.reads_itself == "records"
}
