package sluice.mesh

# METADATA
# title: Quorum members have no DNS records until they are ready
# description: |
#   Quorum members connect to each other through the per-pod DNS records of a headless
#   Service. Without publishNotReadyAddresses, a pod has no record until its readiness probe
#   succeeds. A Service per member has no endpoint until then.
# custom:
#   rule: mesh/not-ready-peers-without-names
#   severity: warning
#   subjects: [service]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     java.net.UnknownHostException: zookeeper-1.zookeeper-headless
#     Cannot open channel to 2 at election address zookeeper-1.zookeeper-headless/<unresolved>:3888
#     Error connecting to node kafka-1.kafka-headless:9093 (id: 1 rack: null)
#   cause: |
#     A starting member, or all members after an outage, cannot resolve their peers. In a mesh,
#     a pod also has to wait for its sidecar to be ready. It is an error if the probe itself
#     needs the quorum, such as a probe on a broker port of a combined KRaft node, because no
#     pod ever becomes ready. Without a probe, the records are only delayed and the severity is
#     info.
#   fix: |
#     Set spec.publishNotReadyAddresses: true in the Service.
#   versions: All versions of ZooKeeper, and of Kafka in KRaft mode.
#   source: https://kubernetes.io/docs/concepts/services-networking/dns-pod-service/
findings contains {
	"rule": "mesh/not-ready-peers-without-names",
	"fact": "publishes_not_ready",
	"message": sprintf("Service %s has no DNS records for unready pods, which delays the quorum; set publishNotReadyAddresses", [input.service]),
	"fix": {"set": true},
} if {
	input.publishes_not_ready == false
	input.names_peers == true
	input.readiness == "probed"
	input.headless == true
}

findings contains {
	"rule": "mesh/not-ready-peers-without-names",
	"fact": "publishes_not_ready",
	"severity": "error",
	"message": sprintf("Service %s has no DNS records for unready pods, and the pods cannot become ready without a quorum; set publishNotReadyAddresses", [input.service]),
	"fix": {"set": true},
} if {
	input.publishes_not_ready == false
	input.names_peers == true
	input.readiness == "needs-quorum"
	input.headless == true
}

findings contains {
	"rule": "mesh/not-ready-peers-without-names",
	"fact": "publishes_not_ready",
	"severity": "info",
	"message": sprintf("Service %s has no DNS records for pods until their containers are running, which delays the quorum; set publishNotReadyAddresses", [input.service]),
	"fix": {"set": true},
} if {
	input.publishes_not_ready == false
	input.names_peers == true
	input.readiness == "always"
	input.headless == true
}

findings contains {
	"rule": "mesh/not-ready-peers-without-names",
	"fact": "publishes_not_ready",
	"severity": "error",
	"message": sprintf("Service %s has no endpoint while its pod is unready, and the pod cannot become ready without a quorum; set publishNotReadyAddresses", [input.service]),
	"fix": {"set": true},
} if {
	input.publishes_not_ready == false
	input.names_one_peer == true
	input.readiness == "needs-quorum"
}
