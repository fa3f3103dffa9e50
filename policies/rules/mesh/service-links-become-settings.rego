package sluice.mesh

# METADATA
# title: Service link variables are read as server config
# description: |
#   Kubernetes sets environment variables in each container for every Service in the
#   namespace. A Service named kafka produces KAFKA_PORT=tcp://10.0.35.234:9092, which images
#   that build their config from such variables treat as a property.
# custom:
#   rule: mesh/service-links-become-settings
#   severity: warning
#   subjects: [broker, controller, zookeeper, connect, mirrormaker, schema-registry, cruise-control, bridge, client]
#   modes: [sidecar, ambient, none]
#   about: [link_service]
#   symptom: |
#     port is deprecated. Please use KAFKA_ADVERTISED_LISTENERS instead.
#     PORT is deprecated. Please use SCHEMA_REGISTRY_LISTENERS instead.
#     Invalid value tcp://10.0.35.234:9092 for configuration port: Not a number of type INT  (Kafka before 3.0)
#   signs:
#     - 'port is deprecated. Please use KAFKA_ADVERTISED_LISTENERS instead.'
#     - 'PORT is deprecated. Please use SCHEMA_REGISTRY_LISTENERS instead.'
#     - 'Invalid value tcp://... for configuration ...: Not a number of type INT'
#   cause: |
#     enableServiceLinks defaults to true. Headless Services produce no variables. If a matching
#     Service exists, Confluent images fail to start, which is an error, and the official image
#     discards its built-in config as soon as any such variable is set. If no matching Service
#     is found, the severity is info: creating one later would break the pod at its next
#     restart. It is also info if the pod only starts because Sluice disables service links.
#   fix: |
#     Set enableServiceLinks: false in the pod spec. If the pod uses variables such as
#     ZOOKEEPER_SERVICE_HOST, first replace them with the Service name.
#   versions: All versions of images that build their config from prefixed environment variables.
#   source: https://github.com/confluentinc/cp-docker-images/issues/388
findings contains {
	"rule": "mesh/service-links-become-settings",
	"fact": "service_links",
	"message": sprintf("Service %s makes Kubernetes set %s, which this image treats as a config property", [input.link_service, input.link_variable]),
} if {
	input.service_links_harm == "become-settings"
	input.link_service_seen == "yes"
	input.service_links == true
}

findings contains {
	"rule": "mesh/service-links-become-settings",
	"fact": "service_links",
	"severity": "error",
	"message": sprintf("Service %s makes Kubernetes set %s, which prevents this image from starting", [input.link_service, input.link_variable]),
} if {
	input.service_links_harm == "stop-start"
	input.link_service_seen == "yes"
	input.service_links == true
}

findings contains {
	"rule": "mesh/service-links-become-settings",
	"fact": "service_links",
	"severity": "info",
	"message": sprintf("if this namespace has a Service named %s, Kubernetes sets %s, which this image treats as a config property", [input.link_service, input.link_variable]),
} if {
	input.service_links_harm == "become-settings"
	input.link_service_seen == "unknown"
	input.service_links == true
}

findings contains {
	"rule": "mesh/service-links-become-settings",
	"fact": "service_links",
	"severity": "info",
	"message": sprintf("if this namespace has a Service named %s, Kubernetes sets %s, which prevents this image from starting", [input.link_service, input.link_variable]),
} if {
	input.service_links_harm == "stop-start"
	input.link_service_seen == "unknown"
	input.service_links == true
}

findings contains {
	"rule": "mesh/service-links-become-settings",
	"fact": "service_links_patched",
	"severity": "info",
	"message": sprintf("without Sluice's webhook or sluice inject, Service %s makes Kubernetes set %s, which prevents this image from starting", [input.link_service, input.link_variable]),
} if {
	input.service_links_patched == true
	input.service_links_harm == "stop-start"
	input.link_service_seen == "yes"
}
