package sluice.quorum

# METADATA
# title: The update strategy stops all servers at once
# description: |
#   With the update strategy Recreate, any change to the pod template deletes all pods of the
#   StatefulSet before the first new one starts. Their partitions or their quorum are
#   unavailable until then.
# custom:
#   rule: quorum/recreate-strategy
#   severity: error
#   subjects: [broker, controller, zookeeper]
#   modes: [sidecar, ambient, none]
#   since: "0.4"
#   proves: outage
#   symptom: |
#     org.apache.kafka.common.errors.NotEnoughReplicasException: Messages are rejected since there are fewer in-sync replicas than required.
#   cause: |
#     The StatefulSet controller deletes the pods directly, so no PodDisruptionBudget applies.
#     kubectl rollout restart changes the template too, and so does applying the output of
#     sluice inject.
#   fix: |
#     Set updateStrategy.type to RollingUpdate. Or set it to OnDelete, and restart the pods with
#     `sluice restart`, which waits for the ISR; see docs/restart.md.
#   versions: Kubernetes 1.37 and later, with the feature gate StatefulSetRecreateStrategy.
#   source: https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#update-strategies
findings contains {
	"rule": "quorum/recreate-strategy",
	"fact": "recreates_all",
	"message": sprintf("the update strategy Recreate stops all replicas of %s at once whenever the pod template changes", [input.container]),
} if {
	input.recreates_all == true
}
