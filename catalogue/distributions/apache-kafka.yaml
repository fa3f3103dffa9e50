# The Apache Kafka project's images. The native image is configured the same way.
#
# The start script appends the properties from the environment to a mounted server.properties, or
# to an empty one. It uses the image's default server.properties only if the result is empty, so
# setting any variable discards all defaults.
#
# Sources: docker/ and core/src/main/scala/kafka/docker/KafkaDockerWrapper.scala in apache/kafka.
name: apache-kafka
title: Apache Kafka image
product: kafka
reference: https://hub.docker.com/r/apache/kafka

images:
  - repository: apache/kafka
  - repository: apache/kafka-native
  - repository: "*kafka*"
    mounts: [/mnt/shared/config]
version:
  tags: ['^v?(\d+\.\d+(?:\.\d+)?)']

command: [/etc/kafka/docker/run]
starts:
  - program: /etc/kafka/docker/run
    readsEnvironment: true
    assigns: true
    anywhere: true
configuration:
  - directory: /mnt/shared/config
    file: server.properties
    effect: underlies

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
          - KAFKA_JMX_HOSTNAME
  allOrNothing: true
  builtIn:
    process.roles: broker,controller
    node.id: "1"
    listeners: PLAINTEXT://:9092,CONTROLLER://:9093
    advertised.listeners: PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
    controller.listener.names: CONTROLLER
    inter.broker.listener.name: PLAINTEXT
    log.dirs: /tmp/kraft-combined-logs
    offsets.topic.replication.factor: "1"
    transaction.state.log.replication.factor: "1"
    transaction.state.log.min.isr: "1"

derived:
  - property: listeners
    from: advertised.listeners
    host: 0.0.0.0
defaults:
  listeners: PLAINTEXT://:9092
ports:
  client: 9092
  controller: 9093
# A Service named kafka produces the property "port", which Kafka 3.0 removed. If it is the only
# variable, it still discards the default server.properties.
serviceLinks: become-settings
linkVariable: KAFKA_PORT
linksUntil: "3.0"
