package sluice.quorum

# METADATA
# title: All servers may be scheduled on one node
# description: |
#   The pods have no anti-affinity or topology spread constraints, so a single node failure
#   can take down all of them.
# custom:
#   rule: quorum/not-spread
#   severity: info
#   subjects: [broker, controller, zookeeper]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     Shutdown called. For the reason Not sufficient followers synced, only synced with sids: [ [1] ]
#   cause: |
#     The scheduler prefers to spread a workload's pods but does not guarantee it. Constraints
#     and anti-affinities only count if their labelSelector matches these pods. The rule ignores
#     pods that are deliberately placed together with podAffinity or a node name.
#   fix: |
#     Add a podAntiAffinity with topologyKey kubernetes.io/hostname, or
#     topologySpreadConstraints, that select this workload's pods.
#   versions: All versions.
#   source: https://kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints/
findings contains {
	"rule": "quorum/not-spread",
	"fact": "spread",
	"message": sprintf("all %s pods may be scheduled on the same node", [input.container]),
} if {
	input.spread == "no"
}
