package sluice.quorum

# METADATA
# title: A node drain evicts too many pods, or is blocked
# description: |
#   Without a PodDisruptionBudget, draining several nodes can stop any number of servers at
#   once. A budget that allows evicting a majority of voters has the same problem. A budget
#   that allows no evictions blocks every drain, and so do two budgets that select the same
#   pod.
# custom:
#   rule: quorum/disruption-budget
#   severity: warning
#   subjects: [broker, controller, zookeeper]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     Cannot evict pod as it would violate the pod's disruption budget.
#     This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.
#   signs:
#     - "Cannot evict pod as it would violate the pod's disruption budget"
#     - "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support"
#   cause: |
#     Node upgrades evict pods, and only a budget can delay an eviction. When a budget allows
#     none, administrators eventually delete the pod directly. Kubernetes rounds percentages up:
#     with three pods, minAvailable: 80% means all three, and maxUnavailable: 50% means two.
#   fix: |
#     Select these pods with exactly one PodDisruptionBudget that has maxUnavailable: 1.
#     `sluice companions` and `sluice check --complete --fix` generate it. If a pod that never
#     becomes ready blocks a drain, set unhealthyPodEvictionPolicy to AlwaysAllow.
#   versions: All versions.
#   source: https://kubernetes.io/docs/tasks/run-application/configure-pdb/
findings contains {
	"rule": "quorum/disruption-budget",
	"fact": "disruption_budget",
	"message": sprintf("a node drain may stop several %s pods at once: no PodDisruptionBudget selects them", [input.container]),
} if {
	input.disruption_budget == "none"
}

findings contains {
	"rule": "quorum/disruption-budget",
	"fact": "lacks_disruption_budget",
	"message": sprintf("a node drain may stop several %s pods at once: no PodDisruptionBudget selects them", [input.container]),
	"fix": {"set": false},
} if {
	input.lacks_disruption_budget == true
}

findings contains {
	"rule": "quorum/disruption-budget",
	"fact": "disruption_budget",
	"message": "this PodDisruptionBudget allows no evictions, which blocks draining any node that runs one of its pods",
} if {
	input.disruption_budget == "blocks"
}

findings contains {
	"rule": "quorum/disruption-budget",
	"fact": "disruption_budget",
	"message": sprintf("%s pods cannot be evicted: this is one of several PodDisruptionBudgets that select them", [input.container]),
} if {
	input.disruption_budget == "several"
}

findings contains {
	"rule": "quorum/disruption-budget",
	"fact": "disruption_budget",
	"message": sprintf("this PodDisruptionBudget allows evicting %d %s pods at once, which leaves no majority of the %d voters", [input.evicted_at_once, input.container, input.voters]),
} if {
	input.disruption_budget == "majority"
}
