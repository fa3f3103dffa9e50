package sluice.mesh

# METADATA
# title: A port bypasses istio-proxy, and has no mTLS of its own
# description: |
#   The annotations traffic.sidecar.istio.io/excludeInboundPorts and excludeOutboundPorts take
#   ports past istio-proxy. The mesh then neither encrypts the connections nor knows from whom
#   they are, whatever PeerAuthentications say.
# custom:
#   rule: mesh/port-excluded-from-proxy
#   severity: warning
#   subjects: [broker, controller, zookeeper]
#   symptom: |
#     java.io.IOException: Connection reset by peer
#     "- - -" 0 NR filter_chain_not_found - "-" 0 0 0 - "-" "-" "-" "-" "-" - - 10.244.0.9:3888 10.244.0.8:41234 - -
#     Session 0x0 for server zookeeper/10.96.4.7:2181, Closing socket connection. Attempting reconnect except it is a SessionExpiredException or SessionTimeoutException.
#   cause: |
#     Excluding 2888 and 3888 was the way to get a quorum up before Istio 1.10. A port that is
#     excluded on one side only does not work at all: plaintext meets a proxy that accepts
#     only mTLS, or mTLS meets a server that does not speak it. Nothing of such a port is in
#     the access log of istio-proxy. A port on which the process itself encrypts and knows its
#     clients, by mutual TLS or SASL_SSL, is not found: to exclude it is right.
#   fix: |
#     Take the port out of the annotation. ZooKeeper may need quorumListenOnAllIPs=true where
#     proxies deliver to localhost. On a running cluster, keep the port PERMISSIVE until all pods
#     have restarted, and only then remove a DestinationRule with tls.mode DISABLE for it.
#   versions: All versions of Istio.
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
	"message": sprintf("connections to port %d of others bypass istio-proxy: they are not mTLS, and STRICT pods reject them", [input.excluded_port]),
} if {
	input.excluded_way == "outbound"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/port-excluded-from-proxy",
	"fact": "excluded_port",
	"message": sprintf("port %d bypasses istio-proxy, and its own TLS does not ask who the client is", [input.excluded_port]),
} if {
	input.excluded_way == "inbound"
	input.excluded_tls == true
	input.in_mesh != "no"
}
