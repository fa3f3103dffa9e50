# Confluent's REST Proxy image.
#
# The run script always generates kafka-rest.properties from the environment, even if a file is
# mounted.
#
# Sources: kafka-rest/ in confluentinc/kafka-rest-images.
name: confluent-rest-proxy
title: Confluent REST Proxy image
product: bridge
reference: https://docs.confluent.io/platform/current/installation/docker/config-reference.html

images:
  - repository: cp-kafka-rest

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
        prefix: KAFKA_REST_
        replace:
          - {from: ___, to: "-"}
          - {from: __, to: _}
          - {from: _, to: .}

ports:
  rest: 8082
# A Service named kafka-rest produces KAFKA_REST_PORT, which makes the script exit unless
# KAFKA_REST_LISTENERS is set.
serviceLinks: stop-start
linkVariable: KAFKA_REST_PORT
