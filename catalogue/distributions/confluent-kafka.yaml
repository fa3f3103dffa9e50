# Confluent's broker images: cp-kafka, cp-server and cp-enterprise-kafka.
#
# The run script always generates kafka.properties from the environment, even if a file is mounted.
#
# Sources: kafka/ and server/ in confluentinc/kafka-images, branches 5.4.x to 8.3.x.
name: confluent-kafka
title: Confluent Kafka images
product: kafka
reference: https://docs.confluent.io/platform/current/installation/docker/config-reference.html

images:
  - repository: cp-kafka
  - repository: cp-server
  - repository: cp-enterprise-kafka
version:
  tags: ['^v?(\d+\.\d+)']
  # https://docs.confluent.io/platform/current/installation/versions-interoperability.html
  releases:
    "3.3": "0.11.0"
    "4.0": "1.0"
    "4.1": "1.1"
    "5.0": "2.0"
    "5.1": "2.1"
    "5.2": "2.2"
    "5.3": "2.3"
    "5.4": "2.4"
    "5.5": "2.5"
    "6.0": "2.6"
    "6.1": "2.7"
    "6.2": "2.8"
    "7.0": "3.0"
    "7.1": "3.1"
    "7.2": "3.2"
    "7.3": "3.3"
    "7.4": "3.4"
    "7.5": "3.5"
    "7.6": "3.6"
    "7.7": "3.7"
    "7.8": "3.8"
    "7.9": "3.9"
    "8.0": "4.0"
    "8.1": "4.1"
    "8.2": "4.2"
    "8.3": "4.3"

command: [/etc/confluent/docker/run]
starts:
  - program: /etc/confluent/docker/run
    readsEnvironment: true
    assigns: true

environment:
  sources:
    - rule:
        prefix: KAFKA_
        replace:
          - {from: ___, to: "-"}
          - {from: __, to: _}
          - {from: _, to: .}
        exclude:
          - KAFKA_VERSION
          - KAFKA_HEAP_OPTS
          - KAFKA_LOG4J_OPTS
          - KAFKA_OPTS
          - KAFKA_JMX_OPTS
          - KAFKA_JVM_PERFORMANCE_OPTS
          - KAFKA_GC_LOG_OPTS
          - KAFKA_LOG4J_ROOT_LOGLEVEL
          - KAFKA_LOG4J_LOGGERS
          - KAFKA_TOOLS_LOG4J_LOGLEVEL
          - KAFKA_ZOOKEEPER_CLIENT_CNXN_SOCKET
    - variables:
        KAFKA_ZOOKEEPER_CLIENT_CNXN_SOCKET: zookeeper.clientCnxnSocket

defaults:
  log.dirs: /var/lib/kafka/data
derived:
  - property: listeners
    from: advertised.listeners
    host: 0.0.0.0
ports:
  client: 9092
  controller: 9093
# A Service named kafka produces KAFKA_PORT, which makes the script exit with 1.
serviceLinks: stop-start
linkVariable: KAFKA_PORT
