# Debezium's Kafka Connect images.
#
# The entrypoint overrides some CONNECT_ variables with unprefixed ones, and then writes every
# CONNECT_ variable to connect-distributed.properties, lowercased and with dots for underscores.
# Without BOOTSTRAP_SERVERS it finds the brokers through service links, so Sluice keeps those
# enabled.
#
# Source: connect-base/3.7/docker-entrypoint.sh in debezium/container-images.
name: debezium-connect
title: Debezium Connect
product: connect
reference: https://github.com/debezium/container-images/tree/main/connect

images:
  - repository: debezium/connect
  - repository: debezium/connect-base

entrypoint: [/docker-entrypoint.sh]
command: [start]
configures: [/docker-entrypoint.sh]
starts:
  - {program: start}

environment:
  sources:
    - rule:
        prefix: CONNECT_
        replace:
          - {from: _, to: .}
        exclude: [CONNECT_LOG4J_LOGGERS]
    - emptyIsUnset: true
      variables:
        BOOTSTRAP_SERVERS: bootstrap.servers
        GROUP_ID: group.id
        CONFIG_STORAGE_TOPIC: config.storage.topic
        OFFSET_STORAGE_TOPIC: offset.storage.topic
        STATUS_STORAGE_TOPIC: status.storage.topic
        KEY_CONVERTER: key.converter
        VALUE_CONVERTER: value.converter
        ADVERTISED_HOST_NAME: rest.advertised.host.name
        ADVERTISED_PORT: rest.advertised.port
        REST_HOST_NAME: rest.host.name
        REST_PORT: rest.port
        SHUTDOWN_TIMEOUT: task.shutdown.graceful.timeout.ms
        OFFSET_FLUSH_INTERVAL_MS: offset.flush.interval.ms
        OFFSET_FLUSH_TIMEOUT_MS: offset.flush.timeout.ms

defaults:
  group.id: "1"
  key.converter: org.apache.kafka.connect.json.JsonConverter
  value.converter: org.apache.kafka.connect.json.JsonConverter
ports:
  rest: 8083
serviceLinks: ignored
