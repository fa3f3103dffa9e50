package sluice.mesh

# METADATA
# title: istio-proxy closes connections on every mesh config change
# description: |
#   Before Istio 1.4.3, proxies replace their listeners even if they are unchanged, and close
#   all connections on the old listeners.
# custom:
#   rule: mesh/proxy-resets-connections
#   severity: error
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar]
#   symptom: |
#     lds: add/update listener '10.0.0.12_2181'
#     Expiring session 0x100000b4ac10000, timeout of 6000ms exceeded
#     java.io.IOException: Connection reset by peer
#   cause: |
#     Any deployment in the cluster changes the mesh config, so listeners are updated every few
#     minutes. Kafka and ZooKeeper clients lose all their long-lived connections at once,
#     ZooKeeper sessions expire, and brokers drop out of the quorum.
#   fix: Upgrade to a supported Istio version, and then restart the pods.
#   versions: Istio before 1.4.3.
#   source: https://github.com/istio/istio/issues/7045
findings contains {
	"rule": "mesh/proxy-resets-connections",
	"fact": "istio_version",
	"message": sprintf("the sidecar runs Istio %s, which closes all connections on every mesh config change", [input.istio_version]),
} if {
	input.istio_age == "resets"
	input.in_mesh != "no"
}
