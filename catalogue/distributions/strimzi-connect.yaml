# A Kafka Connect worker as deployed by Strimzi and its forks.
#
# The run script reads a properties file from a ConfigMap. Up to 0.45 it generated one from
# variables. MirrorMaker 2 uses the same script, so its entry also requires a label.
#
# Sources: docker-images/kafka-based/kafka/scripts/kafka_connect_run.sh and, from release 0.45,
# kafka_connect_config_generator.sh in strimzi/strimzi-kafka-operator.
name: strimzi-connect
title: Strimzi Kafka Connect
product: connect
reference: https://strimzi.io/docs/operators/latest/deploying

version:
  tags: ['(?:^|-)kafka-(\d+\.\d+(?:\.\d+)?)']

starts:
  - {program: /opt/kafka/kafka_connect_run.sh, readsEnvironment: true, reads: /opt/kafka/custom-config/kafka-connect.properties, anywhere: true}
environment:
  onlyWith: [KAFKA_CONNECT_BOOTSTRAP_SERVERS]
  security: {property: security.protocol, tls: [KAFKA_CONNECT_TLS], sasl: [KAFKA_CONNECT_SASL_MECHANISM]}
  sources:
    - list:
        variable: KAFKA_CONNECT_CONFIGURATION
        separator: "\n"
    - variables:
        KAFKA_CONNECT_BOOTSTRAP_SERVERS: bootstrap.servers

ports:
  rest: 8083
serviceLinks: ignored
owner:
  operator: Strimzi
  labels: [strimzi.io/cluster, eventstreams.ibm.com/cluster]
  resource: KafkaConnect
  properties: spec.config
  annotations: spec.template.pod.metadata.annotations
  fields:
    consumer.client.rack: "spec.rack (as type: environment-variable with an envVarName, since Strimzi 1.0)"
  rack: {file: /opt/kafka/custom-config/kafka-connect.properties, property: consumer.client.rack, reference: '^\$\{strimzienv:(\w+)\}$'}
  # The pods belong to a StrimziPodSet. The operator compares only their annotations
  # (PodRevision.java: strimzi.io/revision, a hash of the desired pod, and
  # strimzi.io/resource-revision), and resizes a pod in place if its resources differ.
  compares:
    - [metadata, annotations, "strimzi.io/*"]
    - [metadata, labels, "strimzi.io/*"]
    - [metadata, annotations, "eventstreams.ibm.com/*"]
    - [metadata, labels, "eventstreams.ibm.com/*"]
    - [spec, containers, "*", resources]
