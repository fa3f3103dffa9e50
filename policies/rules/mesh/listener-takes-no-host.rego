package sluice.mesh

# METADATA
# title: Strimzi rejects host on this listener type
# description: |
#   Only ingress and route listeners support host. On any other type, Strimzi rejects the
#   whole Kafka resource and stops applying changes to the cluster.
# custom:
#   rule: mesh/listener-takes-no-host
#   severity: error
#   subjects: [strimzi-listener]
#   modes: [sidecar, ambient, none]
#   since: "0.1"
#   symptom: |
#     listener external cannot configure bootstrap.host because it is not Route or Ingress based listener
#   cause: |
#     With an Istio gateway, hostnames belong in the Gateway and the VirtualService. The brokers
#     only need to advertise them.
#   fix: |
#     Use type cluster-ip, and replace host with each broker's advertisedHost and
#     advertisedPort, set to its hostname and port on the gateway.
#   versions: All Strimzi versions.
#   source: https://github.com/strimzi/strimzi-kafka-operator/issues/10592
findings contains {
	"rule": "mesh/listener-takes-no-host",
	"fact": "host_refused",
	"message": sprintf("Strimzi rejects the Kafka resource: the type of listener %s does not support host", [input.listener]),
} if {
	input.host_refused == true
}
