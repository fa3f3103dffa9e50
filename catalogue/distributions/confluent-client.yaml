# Confluent's ksqlDB and Control Center images, which are ordinary Kafka clients. Sluice only knows
# that they must start after their brokers, and does not change their settings.
#
# Sources: cp-ksqldb-server/ in confluentinc/ksql-images, and charts/cp-control-center in
# confluentinc/cp-helm-charts.
name: confluent-client
title: Confluent ksqlDB and Control Center images
product: client
reference: https://docs.confluent.io/platform/current/installation/docker/config-reference.html

images:
  - repository: cp-ksqldb-server
  - repository: cp-ksql-server
  - repository: cp-enterprise-control-center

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
    - variables:
        KSQL_BOOTSTRAP_SERVERS: bootstrap.servers
    - variables:
        CONTROL_CENTER_BOOTSTRAP_SERVERS: bootstrap.servers

ports:
  ksqldb: 8088
  control-center: 9021
serviceLinks: ignored
