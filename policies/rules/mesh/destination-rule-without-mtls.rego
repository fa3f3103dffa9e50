package sluice.mesh

# METADATA
# title: A DestinationRule disables mTLS
# description: |
#   With tls.mode DISABLE, client sidecars send plaintext to a Service whose pods are in the
#   mesh.
# custom:
#   rule: mesh/destination-rule-without-mtls
#   severity: error
#   subjects: [service-port]
#   modes: [sidecar]
#   about: [port]
#   symptom: |
#     "- - -" 0 NR filter_chain_not_found - "-" 0 0 0 - "-" "-" "-" "-" "-" - - 10.244.0.8:9092 10.244.0.7:41234 - -
#     org.apache.kafka.common.errors.DisconnectException
#     java.io.IOException: Connection reset by peer
#   cause: |
#     If the pods require STRICT mTLS, they reset the connections and this is an error.
#     Otherwise it is a warning: traffic is unencrypted, clients have no identity, and policies
#     that match on identity deny them. The DestinationRule is often left over from before the
#     pods had sidecars.
#   fix: |
#     While any of the pods has no sidecar, set their ports to PERMISSIVE. Once all have one, set
#     trafficPolicy.tls.mode to ISTIO_MUTUAL, or remove it.
#   versions: All Istio versions.
#   source: https://istio.io/latest/docs/ops/common-problems/network-issues/#503-errors-after-setting-destination-rule
findings contains {
	"rule": "mesh/destination-rule-without-mtls",
	"fact": "client_tls",
	"message": sprintf("this setting makes clients of Service %s send plaintext, but its pods accept only mTLS", [input.service]),
	"fix": {"set": "ISTIO_MUTUAL"},
} if {
	input.client_tls == "disable"
	input.mtls == "strict"
	input.serves != ""
	input.in_mesh != "no"
	input.some_without_sidecar != "yes"
}

findings contains {
	"rule": "mesh/destination-rule-without-mtls",
	"fact": "client_tls",
	"severity": "warning",
	"message": sprintf("this setting makes clients of Service %s send plaintext, so they are not authenticated", [input.service]),
} if {
	input.client_tls == "disable"
	input.mtls != "strict"
	input.mtls != "disable"
	input.own_tls != "yes"
	input.serves != ""
	input.in_mesh != "no"
	input.some_without_sidecar != "yes"
}

findings contains {
	"rule": "mesh/destination-rule-without-mtls",
	"fact": "client_tls",
	"message": sprintf("this setting makes clients of Service %s send plaintext, but its pods with a sidecar accept only mTLS: set the port to PERMISSIVE until all have one", [input.service]),
} if {
	input.client_tls == "disable"
	input.mtls == "strict"
	input.some_without_sidecar == "yes"
	input.serves != ""
	input.in_mesh != "no"
}
