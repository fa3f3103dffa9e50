package sluice.mesh

# METADATA
# title: An EnvoyFilter uses a filter that istio-proxy does not include
# description: |
#   Envoy's Kafka filters are contrib extensions, which Istio's Envoy build omits. istiod
#   accepts the EnvoyFilter, but each proxy rejects the listener that contains the filter.
# custom:
#   rule: mesh/filter-not-in-proxy
#   severity: warning
#   subjects: [envoy-patch]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     gRPC config for type.googleapis.com/envoy.config.listener.v3.Listener rejected: Error adding/updating listener(s) 10.96.4.11_9092: Didn't find a registered implementation for 'envoy.filters.network.kafka_broker' with type URL: 'envoy.extensions.filters.network.kafka_broker.v3.KafkaBroker'
#     ADS:LDS: ACK ERROR kafka-0.events-12 Internal:Error adding/updating listener(s) 10.96.4.11_9092: Didn't find a registered implementation for name: 'envoy.filters.network.kafka_broker'
#   signs:
#     - 'Didn''t find a registered implementation for ...''envoy.filters.network.kafka_'
#   cause: |
#     A running proxy keeps its previous listener, so later mesh config changes do not apply to
#     this port either. A newly started proxy has no listener for the port.
#   fix: |
#     Remove the filter, or use the annotation sidecar.istio.io/proxyImage to run a proxy built
#     with Envoy's contrib extensions. The ZooKeeper filter,
#     envoy.filters.network.zookeeper_proxy, is included in Istio's proxy.
#   versions: All Istio versions.
#   source: https://github.com/istio/proxy/blob/master/bazel/extension_config/extensions_build_config.bzl
findings contains {
	"rule": "mesh/filter-not-in-proxy",
	"fact": "filter",
	"message": sprintf("istio-proxy does not include the filter %s and rejects the listener that uses it", [input.filter]),
} if {
	input.filter_is_built_in == false
}
