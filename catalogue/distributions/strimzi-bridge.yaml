# Strimzi's HTTP bridge and its forks, with or without the operator.
#
# The operator runs the script in bin/docker. It passes variables up to Strimzi 0.45, and a
# properties file in a ConfigMap since 0.46.
#
# Sources: bin/ and Dockerfile in strimzi/strimzi-kafka-bridge, and KafkaBridgeCluster.java in
# strimzi/strimzi-kafka-operator.
name: strimzi-bridge
title: Strimzi HTTP bridge
product: bridge
reference: https://strimzi.io/docs/bridge/latest

images:
  - repository: strimzi/kafka-bridge

command: [/opt/strimzi/bin/kafka_bridge_run.sh]
starts:
  - {program: /opt/strimzi/bin/docker/kafka_bridge_run.sh, readsEnvironment: true, reads: /opt/strimzi/custom-config/application.properties, anywhere: true}
  - {program: kafka_bridge_run.sh, anywhere: true}
environment:
  onlyWith: [KAFKA_BRIDGE_BOOTSTRAP_SERVERS]
  security: {property: kafka.security.protocol, tls: [KAFKA_BRIDGE_TLS], sasl: [KAFKA_BRIDGE_SASL_MECHANISM]}
  sources:
    - variables:
        KAFKA_BRIDGE_BOOTSTRAP_SERVERS: kafka.bootstrap.servers

ports:
  rest: 8080
serviceLinks: ignored
owner:
  operator: Strimzi
  labels: [strimzi.io/cluster, eventstreams.ibm.com/cluster]
  resource: KafkaBridge
  properties: spec.producer.config and spec.consumer.config
  annotations: spec.template.pod.metadata.annotations
  fields:
    kafka.consumer.client.rack: "spec.rack (as type: environment-variable with an envVarName, since Strimzi 1.0)"
  rack: {file: /opt/strimzi/custom-config/application.properties, property: kafka.consumer.client.rack, reference: '^\$\{strimzienv:(\w+)\}$'}
  # The pods belong to a Deployment, so the operator reconciles only the template.
