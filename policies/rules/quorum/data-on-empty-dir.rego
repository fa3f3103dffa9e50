package sluice.quorum

# METADATA
# title: Data is stored on an emptyDir
# description: A data directory is on an emptyDir volume, which is deleted with the pod.
# custom:
#   rule: quorum/data-on-empty-dir
#   severity: warning
#   subjects: [broker, controller, zookeeper]
#   modes: [sidecar, ambient, none]
#   about: [temporary_data]
#   symptom: |
#     currentEpoch not found! Creating with a reasonable default of 0. This should only happen when you are upgrading your installation
#     Formatting metadata directory /var/lib/kafka/data with metadata.version 4.1-IV1.
#   cause: |
#     Pods are deleted on every template change and node drain. A quorum member that restarts
#     without its data loses its votes, and a majority of such members can lose acknowledged
#     writes. A broker has to replicate all of its partitions again.
#   fix: |
#     Give each pod a persistent volume, with volumeClaimTemplates in a StatefulSet or a
#     persistent storage type in an operator's resource.
#   versions: All versions.
#   source: https://kubernetes.io/docs/concepts/storage/volumes/#emptydir
findings contains {
	"rule": "quorum/data-on-empty-dir",
	"fact": "temporary_data",
	"message": sprintf("%s stores its data in %s, an emptyDir that is deleted with the pod", [input.container, input.temporary_data]),
} if {
	input.data_is_temporary == true
}
