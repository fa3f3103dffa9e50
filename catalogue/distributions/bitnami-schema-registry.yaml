# Bitnami's Schema Registry image, including the rebuilds in bitnamilegacy, bitnamisecure and
# private registries.
#
# The image generates schema-registry.properties from a few variables unless the file exists.
#
# Sources: bitnami/schema-registry/*/debian-*/rootfs/opt/bitnami/scripts/ in bitnami/containers
# (libschemaregistry.sh, schema-registry-env.sh).
name: bitnami-schema-registry
title: Bitnami Schema Registry
product: schema-registry
reference: https://github.com/bitnami/containers/tree/main/bitnami/schema-registry

images:
  - repository: bitnami*/schema-registry
  - repository: schema-registry
    tags: ["*bitnami*", "*-debian-*-r*", "*-photon-*-r*"]
  - repository: "*schema-registry*"
    mounts: [/bitnami/schema-registry, /opt/bitnami/schema-registry]

entrypoint: [/opt/bitnami/scripts/schema-registry/entrypoint.sh]
command: [/opt/bitnami/scripts/schema-registry/run.sh]
configures: [/opt/bitnami/scripts/schema-registry/entrypoint.sh]
starts:
  - program: /opt/bitnami/scripts/schema-registry/run.sh
configuration:
  - directory: /opt/bitnami/schema-registry/etc/schema-registry
    file: schema-registry.properties
    effect: replaces
  - directory: /bitnami/schema-registry/etc
    file: schema-registry/schema-registry.properties
    directoryVariable: SCHEMA_REGISTRY_MOUNTED_CONF_DIR
    effect: replaces

environment:
  sources:
    - emptyIsUnset: true
      variables:
        SCHEMA_REGISTRY_ADVERTISED_HOSTNAME: host.name
        SCHEMA_REGISTRY_AVRO_COMPATIBILY_LEVEL: schema.compatibility.level
        SCHEMA_REGISTRY_CLIENT_AUTHENTICATION: ssl.client.authentication
        SCHEMA_REGISTRY_DEBUG: debug
        SCHEMA_REGISTRY_KAFKA_BROKERS: kafkastore.bootstrap.servers
        SCHEMA_REGISTRY_LISTENERS: listeners
        SCHEMA_REGISTRY_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM: kafkastore.ssl.endpoint.identification.algorithm
  fileSuffix: _FILE

ports:
  rest: 8081
serviceLinks: ignored
