package sluice.mesh

# METADATA
# title: The advertised address is unknown to the mesh
# description: |
#   Sidecars only use mTLS for Services and for pods behind a headless Service. They send
#   plaintext to any other address, so a server that advertises such an address and requires
#   STRICT mTLS rejects its own clients.
# custom:
#   rule: mesh/pod-ip-advertised
#   severity: error
#   subjects: [broker, controller, connect, schema-registry, streams]
#   modes: [sidecar, ambient]
#   about: [advertised_name]
#   symptom: |
#     Connection to node 1003 (/10.244.1.7:9092) could not be established. Node may not be available.
#     Error while fetching metadata with correlation id 7 : {orders=LEADER_NOT_AVAILABLE}
#     IO Error trying to forward REST request: java.net.ConnectException: Connection refused
#     IO error forwarding REST request to http://10.244.1.7:8083/connectors :
#     {"error_code":50002,"message":"Register operation timed out; error code: 50002"}
#     io.confluent.kafka.schemaregistry.rest.exceptions.RestRequestForwardingException: Unexpected error while forwarding the registering schema request
#   signs:
#     - 'IO Error trying to forward REST request'
#     - 'IO error forwarding REST request'
#     - 'RestRequestForwardingException'
#     - 'Register operation timed out'
#   cause: |
#     The bootstrap connection to the Service works, but later connections fail: clients connect
#     to partition leaders, Kafka Connect workers and Schema Registry instances forward requests
#     to their leader, and Kafka Streams instances query each other at application.server. A
#     node IP is meant for clients outside the mesh, which have no certificate either; that case
#     is a warning. A pod IP works if a headless Service lists the port with a name that starts
#     with tcp-. ztunnel knows every pod IP, so only a node IP is reported for an ambient pod.
#   fix: |
#     In a StatefulSet, advertise the pod's DNS name under its headless Service, such as
#     kafka-0.kafka-headless.events.svc.cluster.local. Pods of a Deployment have no such name.
#     Keep advertising the pod IP there, and add a headless Service that lists the port with a
#     tcp- name, plus a DestinationRule with ISTIO_MUTUAL for it once all pods have a sidecar.
#   versions: All Istio versions, with STRICT mTLS.
#   source: https://github.com/istio/istio/issues/26791
findings contains {
	"rule": "mesh/pod-ip-advertised",
	"fact": "advertised",
	"message": sprintf("%s advertises its pod IP (%s); sidecars send plaintext to it, which STRICT mTLS rejects", [input.container, input.advertised_name]),
} if {
	input.advertised == "pod-ip"
	input.advertised_mtls == "strict"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/pod-ip-advertised",
	"fact": "advertised",
	"message": sprintf("%s advertises an IP address (%s); sidecars send plaintext to it, which STRICT mTLS rejects", [input.container, input.advertised_name]),
} if {
	input.advertised == "ip"
	input.advertised_mtls == "strict"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/pod-ip-advertised",
	"fact": "advertised",
	"severity": "warning",
	"message": sprintf("%s advertises its node IP (%s); clients connect to it without a mesh certificate, which STRICT mTLS rejects", [input.container, input.advertised_name]),
} if {
	input.advertised == "host-ip"
	input.advertised_mtls == "strict"
	input.in_mesh != "no"
}

findings contains {
	"rule": "mesh/pod-ip-advertised",
	"fact": "advertised",
	"severity": "warning",
	"message": sprintf("%s advertises its node IP (%s); clients connect to it without a mesh certificate, which STRICT mTLS rejects", [input.container, input.advertised_name]),
} if {
	input.advertised == "host-ip"
	input.advertised_mtls == "strict"
	input.mesh_mode == "ambient"
}
