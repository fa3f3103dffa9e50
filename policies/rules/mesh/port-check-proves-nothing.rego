package sluice.mesh

# METADATA
# title: A TCP port check always succeeds in the mesh
# description: |
#   Commands such as nc -z treat an accepted connection as proof that the server is up. In the
#   mesh, the pod's own sidecar or ztunnel accepts the connection even if the server is down.
# custom:
#   rule: mesh/port-check-proves-nothing
#   severity: warning
#   subjects: [dial]
#   modes: [sidecar, ambient]
#   symptom: |
#     kafka [10.96.4.7] 9092 (?) open
#     wait-for-it.sh: kafka:9092 is available after 0 seconds
#     org.apache.kafka.common.errors.TimeoutException: Timed out waiting for a node assignment. Call: listTopics
#   signs:
#     - 'wait-for-it.sh: ... is available after 0 seconds'
#     - '(?) open'
#   cause: |
#     The proxy accepts every outbound connection before it connects upstream. If that fails
#     it closes the connection, but the check has already succeeded, so the workload starts
#     without waiting for Kafka. In ambient mode and with a native sidecar, init containers are
#     affected too. Native sidecars are the default from Istio 1.27 on Kubernetes 1.33. If the
#     sidecar type depends on the mesh default, the severity is info.
#   fix: |
#     Use a check that waits for a response, such as kafka-broker-api-versions.sh
#     --bootstrap-server kafka:9092, or echo srvr | nc zookeeper 2181 | grep Mode.
#     Alternatively, annotate the pod with sluice.dev/wait-for: kafka:9092.
#   versions: All Istio versions.
#   source: https://github.com/istio/istio/issues/36540
findings contains {
	"rule": "mesh/port-check-proves-nothing",
	"fact": "target",
	"message": sprintf("%s to %s always succeeds: istio-proxy accepts the connection even if the server is down", [input.program, input.target]),
} if {
	input.only_connects == true
	input.proxy == "there"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/port-check-proves-nothing",
	"fact": "target",
	"severity": "info",
	"message": sprintf("with a native sidecar, %s to %s always succeeds: istio-proxy accepts the connection even if the server is down", [input.program, input.target]),
} if {
	input.only_connects == true
	input.proxy == "unknown"
	input.in_mesh == "yes"
}

findings contains {
	"rule": "mesh/port-check-proves-nothing",
	"fact": "target",
	"message": sprintf("%s to %s always succeeds: ztunnel accepts the connection even if the server is down", [input.program, input.target]),
} if {
	input.only_connects == true
	input.mesh_mode == "ambient"
}
