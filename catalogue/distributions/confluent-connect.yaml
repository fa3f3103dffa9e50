# Confluent's Kafka Connect images, including those with Replicator.
#
# The run script always generates kafka-connect.properties from the environment, even if a file is
# mounted. Every Service whose name starts with "connect" produces a property. One named
# connect-rest produces rest.port, which took effect until Kafka 3.0 removed it.
#
# Sources: kafka-connect-base/ in confluentinc/kafka-images, branches 5.4.x to 8.3.x.
name: confluent-connect
title: Confluent Kafka Connect images
product: connect
reference: https://docs.confluent.io/platform/current/installation/docker/config-reference.html

images:
  - repository: cp-kafka-connect
  - repository: cp-kafka-connect-base
  - repository: cp-server-connect
  - repository: cp-server-connect-base
  - repository: cp-enterprise-replicator
version:
  tags: ['^v?(\d+\.\d+)']
  # Only the releases before Kafka 3.0. confluent-kafka.yaml lists the rest.
  releases:
    "3.0": "0.10.0"
    "3.1": "0.10.1"
    "3.2": "0.10.2"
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

command: [/etc/confluent/docker/run]
starts:
  - program: /etc/confluent/docker/run
    readsEnvironment: true

environment:
  sources:
    - rule:
        prefix: CONNECT_
        replace:
          - {from: ___, to: "-"}
          - {from: __, to: _}
          - {from: _, to: .}
        exclude: [CONNECT_METRIC_REPORTERS]

ports:
  rest: 8083
serviceLinks: become-settings
linkVariable: CONNECT_REST_PORT
linksUntil: "3.0"
