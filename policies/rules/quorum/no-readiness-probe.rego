package sluice.quorum

# METADATA
# title: A broker has no readiness probe
# description: |
#   Without a readiness probe, a pod is Ready as soon as its container runs, and Services send
#   it clients too early. With several brokers, a rollout or a node drain also stops the next one
#   while this one is still starting, and partitions fall below min.insync.replicas.
# custom:
#   rule: quorum/no-readiness-probe
#   severity: warning
#   subjects: [broker]
#   modes: [sidecar, ambient, none]
#   since: "0.2"
#   proves: risk
#   symptom: |
#     org.apache.kafka.common.errors.NotEnoughReplicasException: Messages are rejected since there are fewer in-sync replicas than required.
#   cause: |
#     StatefulSets and PodDisruptionBudgets only count Ready pods. A startup probe or a readiness
#     gate also delays readiness, so such pods are not reported. Neither are an operator's pods,
#     or pods without a controller.
#   fix: |
#     Add a tcpSocket readinessProbe on a broker port. It also works with mesh identity, unlike a
#     probe that runs a Kafka tool. A combined KRaft node only opens that port once there is a
#     quorum, so it first needs podManagementPolicy: Parallel, and publishNotReadyAddresses: true
#     in each Service that the voters' addresses use. `sluice check --fix` edits those Services
#     first, and adds the probe only when all of them are known to publish unready addresses.
#     Apply the Services before the StatefulSet.
#
#     An open port does not mean that the broker is back in the ISR. Restart brokers with
#     `sluice restart`, which waits for that; see docs/restart.md.
#   versions: All versions.
#   source: https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#rolling-updates
findings contains {
	"rule": "quorum/no-readiness-probe",
	"fact": "missing_probe",
	"message": sprintf("%s has no readiness probe, so Services and rollouts count it as ready while it is still starting", [input.container]),
	"advice": sprintf("Add a tcpSocket readinessProbe on port %d. Restart brokers with sluice restart, which also waits for the ISR.", [input.probe_port]),
	"fix": {"set": {"tcpSocket": {"port": input.probe_port}}},
} if {
	input.missing_probe == "addable"
}

findings contains {
	"rule": "quorum/no-readiness-probe",
	"fact": "missing_probe",
	"message": sprintf("%s has no readiness probe, so Services and rollouts count it as ready while it is still starting", [input.container]),
	"advice": sprintf("First set publishNotReadyAddresses: true in Service %s, or the quorum cannot start with a probe. Then add a tcpSocket readinessProbe on port %d. Restart brokers with sluice restart, which also waits for the ISR.", [input.unpublished_services, input.probe_port]),
	"fix": {"fact": "unpublished_services", "set": true},
} if {
	input.missing_probe == "unpublished"
}

findings contains {
	"rule": "quorum/no-readiness-probe",
	"fact": "missing_probe",
	"message": sprintf("%s has no readiness probe, so Services and rollouts count it as ready while it is still starting", [input.container]),
	"advice": "With OrderedReady, a probe on a broker port blocks the quorum's next cold start. First recreate the StatefulSet with podManagementPolicy: Parallel (kubectl delete --cascade=orphan keeps the pods), and set publishNotReadyAddresses: true in the voters' Services. Then add a tcpSocket readinessProbe on a broker port. Restart brokers with sluice restart, which also waits for the ISR.",
} if {
	input.missing_probe == "ordered"
}

findings contains {
	"rule": "quorum/no-readiness-probe",
	"fact": "missing_probe",
	"message": sprintf("%s has no readiness probe, so Services and rollouts count it as ready while it is still starting", [input.container]),
	"advice": "This node may be a voter, and it is unknown whether the voters can reach it while it is unready. If it is one, address the voters through a headless or per-pod Service with publishNotReadyAddresses: true, and check that Service together with this file. Then add a tcpSocket readinessProbe on a broker port. Restart brokers with sluice restart, which also waits for the ISR.",
} if {
	input.missing_probe == "peers"
}

findings contains {
	"rule": "quorum/no-readiness-probe",
	"fact": "missing_probe",
	"message": sprintf("%s has no readiness probe, so Services and rollouts count it as ready while it is still starting", [input.container]),
	"advice": "Add a tcpSocket readinessProbe on a broker port, in a StatefulSet or in a Deployment with the strategy Recreate: a second pod with the same node ID never becomes ready. Voters first need podManagementPolicy: Parallel, and publishNotReadyAddresses: true in their Services.",
} if {
	input.missing_probe == "rollout"
}

findings contains {
	"rule": "quorum/no-readiness-probe",
	"fact": "missing_probe",
	"message": sprintf("%s has no readiness probe, so Services and rollouts count it as ready while it is still starting", [input.container]),
	"advice": "First let Istio rewrite probes (sidecar.istio.io/rewriteAppHTTPProbers), or istio-proxy answers in place of the broker. A voter's Services also need publishNotReadyAddresses: true. Then add a tcpSocket readinessProbe on a broker port. Restart brokers with sluice restart, which also waits for the ISR.",
} if {
	input.missing_probe == "proxy"
	input.in_mesh != "no"
}

findings contains {
	"rule": "quorum/no-readiness-probe",
	"fact": "missing_probe",
	"message": sprintf("%s has no readiness probe, so Services and rollouts count it as ready while it is still starting", [input.container]),
	"advice": "Add a tcpSocket readinessProbe on a broker port that is bound to the pod's IP. If the node is a voter or binds to its DNS name, first set publishNotReadyAddresses: true in its Services. Restart brokers with sluice restart, which also waits for the ISR.",
} if {
	input.missing_probe == "port"
}
