# The wurstmeister/kafka image.
#
# The start script writes every KAFKA_ variable to the image's server.properties, lowercased and
# with dots for underscores. It rejects advertised.listeners without listeners.
#
# Source: start-kafka.sh in wurstmeister/kafka-docker.
name: wurstmeister-kafka
title: wurstmeister Kafka
product: kafka
reference: https://github.com/wurstmeister/kafka-docker

images:
  - repository: wurstmeister/kafka
version:
  tags: ['^2\.1[0-3]-(\d+\.\d+\.\d+)', '^(\d+\.\d+\.\d+)']

command: [start-kafka.sh]
starts:
  - {program: start-kafka.sh, readsEnvironment: true}

environment:
  commands:
    broker.id: BROKER_ID_COMMAND
    broker.rack: RACK_COMMAND
  sources:
    - rule:
        prefix: KAFKA_
        replace:
          - {from: _, to: .}
        exclude:
          - KAFKA_VERSION
          - KAFKA_HOME
          - KAFKA_DEBUG
          - KAFKA_GC_LOG_OPTS
          - KAFKA_HEAP_OPTS
          - KAFKA_JMX_OPTS
          - KAFKA_JVM_PERFORMANCE_OPTS
          - KAFKA_LOG
          - KAFKA_OPTS
          - KAFKA_CREATE_TOPICS

defaults:
  offsets.topic.replication.factor: "1"
  transaction.state.log.replication.factor: "1"
  transaction.state.log.min.isr: "1"
ports:
  client: 9092
# A Service named kafka produces KAFKA_PORT, which the script uses as the port.
serviceLinks: become-settings
linkVariable: KAFKA_PORT
