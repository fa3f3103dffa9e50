# Confluent's Schema Registry image.
#
# The run script always generates schema-registry.properties from the environment, even if a file
# is mounted.
#
# Sources: schema-registry/ in confluentinc/schema-registry-images.
name: confluent-schema-registry
title: Confluent Schema Registry image
product: schema-registry
reference: https://docs.confluent.io/platform/current/installation/docker/config-reference.html

images:
  - repository: cp-schema-registry

# The version of the bundled Kafka client, listed only for releases that Kafka 4 no longer
# supports.
version:
  tags: ['^v?(\d+\.\d+)']
  releases:
    "3.0": "0.10.0"
    "3.1": "0.10.1"
    "3.2": "0.10.2"
    "3.3": "0.11.0"
    "4.0": "1.0"
    "4.1": "1.1"
    "5.0": "2.0"

command: [/etc/confluent/docker/run]
starts:
  - program: /etc/confluent/docker/run
    readsEnvironment: true

environment:
  sources:
    - rule:
        prefix: SCHEMA_REGISTRY_
        replace:
          - {from: ___, to: "-"}
          - {from: __, to: _}
          - {from: _, to: .}

ports:
  rest: 8081
# A Service named schema-registry produces SCHEMA_REGISTRY_PORT, which makes the script exit.
serviceLinks: stop-start
linkVariable: SCHEMA_REGISTRY_PORT
