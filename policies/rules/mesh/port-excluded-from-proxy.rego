package sluice.mesh

# METADATA
# title: A port bypasses istio-proxy and has no mTLS of its own
# description: |
#   Ports in the annotations traffic.sidecar.istio.io/excludeInboundPorts and
#   excludeOutboundPorts bypass the sidecar. The mesh neither encrypts nor authenticates their
#   connections, regardless of any PeerAuthentication.
# custom:
#   rule: mesh/port-excluded-from-proxy
#   severity: warning
#   subjects: [broker, controller, zookeeper]
#   modes: [sidecar]
#   about: [excluded_port]
#   symptom: |
#     java.io.IOException: Connection reset by peer
#     "- - -" 0 NR filter_chain_not_found - "-" 0 0 0 - "-" "-" "-" "-" "-" - - 10.244.0.9:3888 10.244.0.8:41234 - -
#     Session 0x0 for server zookeeper/10.96.4.7:2181, Closing socket connection. Attempting reconnect except it is a SessionExpiredException or SessionTimeoutException.
#   cause: |
#     Excluding 2888 and 3888 was a workaround to form a quorum before Istio 1.10. A port that
#     is excluded on only one side does not work at all: either plaintext reaches a sidecar that
#     requires mTLS, or mTLS reaches a server that does not support it. Excluded ports do not
#     appear in the sidecar's access log. The rule ignores ports on which the application uses
#     mutual TLS or SASL_SSL, because excluding those is correct.
#   fix: |
#     Remove the port from the annotation. If sidecars forward to localhost, ZooKeeper may need
#     quorumListenOnAllIPs=true. On a running cluster, keep the port PERMISSIVE until all pods
#     have restarted, and only then remove any DestinationRule with tls.mode DISABLE for it.
#   versions: All Istio versions.
#   source: https://istio.io/latest/docs/reference/config/annotations/
findings contains {
	"rule": "mesh/port-excluded-from-proxy",
	"fact": "excluded_port",
	"message": sprintf("port %d bypasses istio-proxy and has no TLS of its own: traffic is unencrypted", [input.excluded_port]),
} if {
	input.excluded_way == "inbound"
	input.excluded_tls == false
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/port-excluded-from-proxy",
	"fact": "excluded_port",
	"message": sprintf("outbound connections to port %d bypass istio-proxy: they do not use mTLS, and STRICT pods reject them", [input.excluded_port]),
} if {
	input.excluded_way == "outbound"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/port-excluded-from-proxy",
	"fact": "excluded_port",
	"message": sprintf("port %d bypasses istio-proxy, and its own TLS does not authenticate clients", [input.excluded_port]),
} if {
	input.excluded_way == "inbound"
	input.excluded_tls == true
	input.in_mesh != "no"
}
