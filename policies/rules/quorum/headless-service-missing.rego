package sluice.quorum

# METADATA
# title: A StatefulSet's headless Service is missing
# description: |
#   StatefulSet pods only get DNS names through the headless Service in serviceName. Without
#   it, quorum members cannot find each other, and clients cannot resolve the brokers'
#   advertised hostnames.
# custom:
#   rule: quorum/headless-service-missing
#   severity: error
#   subjects: [broker, controller, zookeeper]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     java.net.UnknownHostException: zookeeper-1.zookeeper-headless: Name or service not known
#     Couldn't resolve server kafka-0.kafka-headless:9092 from bootstrap.servers as DNS resolution failed for kafka-0.kafka-headless
#   cause: |
#     Kubernetes accepts a StatefulSet whose Service does not exist, without a warning. Often
#     the Service was renamed or is in another chart. Only `sluice check --complete` reports
#     this.
#   fix: |
#     Add the headless Service, with publishNotReadyAddresses and port names that start with
#     tcp-, and a DestinationRule for it. `sluice companions` generates both.
#   versions: All Kubernetes versions.
#   source: https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#stable-network-id
findings contains {
	"rule": "quorum/headless-service-missing",
	"fact": "lacks_service",
	"message": sprintf("%s pods have no DNS names: this Service is not in the manifests", [input.container]),
	"fix": {"set": false},
} if {
	input.lacks_service == true
}
