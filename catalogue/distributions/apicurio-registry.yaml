# Apicurio Registry, which serves Confluent's API below /apis/ccompat.
#
# Quarkus reads each property from the variable with its name in uppercase, and underscores in place
# of dots and dashes. The registry is only a Kafka client if it keeps its data in Kafka. Version 2 has
# one image for each kind of storage.
#
# Sources: distro/docker, and application.properties and KafkaSqlFactory.java in app, of
# Apicurio/apicurio-registry.
name: apicurio-registry
title: Apicurio Registry
product: schema-registry
reference: https://www.apicur.io/registry/docs/

images:
  - repository: apicurio/apicurio-registry
  - repository: apicurio/apicurio-registry-kafkasql
  - repository: apicurio/apicurio-registry-mem
  - repository: apicurio/apicurio-registry-sql

command: [/opt/jboss/container/java/run/run-java.sh]
starts:
  - {program: run-java.sh, readsEnvironment: true}

environment:
  sources:
    - variables:
        AUTH_ENABLED: auth.enabled
        QUARKUS_HTTP_AUTH_BASIC: quarkus.http.auth.basic
        QUARKUS_HTTP_PORT: rest.port
        QUARKUS_OIDC_TENANT_ENABLED: quarkus.oidc.tenant.enabled
        APICURIO_STORAGE_KIND: apicurio.storage.kind
        APICURIO_KAFKASQL_BOOTSTRAP_SERVERS: bootstrap.servers
        APICURIO_KAFKASQL_TOPIC: apicurio.kafkasql.topic
        APICURIO_KAFKASQL_SNAPSHOTS_TOPIC: apicurio.kafkasql.snapshots.topic
        APICURIO_KAFKASQL_CONSUMER_GROUP_PREFIX: apicurio.kafkasql.consumer.group-prefix
        APICURIO_EVENTS_KAFKA_TOPIC: apicurio.events.kafka.topic

ports:
  rest: 8080
serviceLinks: ignored
