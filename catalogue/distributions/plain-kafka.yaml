# Kafka started by its upstream scripts, in any image.
#
# No variable sets a property. --override property=value overrides the config file on the command
# line, and the last override wins (core/src/main/scala/kafka/Kafka.scala in apache/kafka).
name: plain-kafka
title: Kafka started by its upstream scripts
product: kafka
reference: https://kafka.apache.org/documentation/#quickstart

generic: true
version:
  # Only unambiguous tags: <scala>-<kafka> and ...kafka-<kafka>.
  tags:
    - '^2\.1[0-3]-(\d+\.\d+\.\d+)'
    - '(?:^|-)kafka-(\d+\.\d+(?:\.\d+)?)'

starts:
  - {program: kafka-server-start.sh, override: --override, anywhere: true}
  - {program: kafka-server-start, override: --override, anywhere: true}
  - {class: kafka.Kafka, override: --override, anywhere: true}

roles:
  # The sample configs in the Kafka distribution.
  - {file: kraft/server.properties, roles: "broker,controller"}
  - {file: kraft/reconfig-server.properties, roles: "broker,controller"}
  - {file: kraft/broker.properties, roles: broker}
  - {file: config/broker.properties, roles: broker}
  - {file: config/controller.properties, roles: controller}
  - {file: kraft/controller.properties, roles: controller}
ports:
  client: 9092
  controller: 9093
serviceLinks: ignored
