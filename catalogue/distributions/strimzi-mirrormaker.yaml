# MirrorMaker as deployed by Strimzi and its forks. This covers MirrorMaker 2, which is a Connect
# worker, and MirrorMaker 1, which was last supported in 0.45.
#
# MirrorMaker 2 is configured like strimzi-connect, and bootstrap.servers is the cluster that
# stores its Connect state. For MirrorMaker 1 it is the cluster that the producer writes to.
#
# Sources: docker-images/kafka-based/kafka/scripts/kafka_mirror_maker_2_run.sh and
# kafka_mirror_maker_run.sh from release 0.45, and KafkaMirrorMaker2Cluster.java from later
# releases, in strimzi/strimzi-kafka-operator.
name: strimzi-mirrormaker
title: Strimzi MirrorMaker
product: mirrormaker
reference: https://strimzi.io/docs/operators/latest/deploying

version:
  tags: ['(?:^|-)kafka-(\d+\.\d+(?:\.\d+)?)']

starts:
  - {program: /opt/kafka/kafka_mirror_maker_2_run.sh, readsEnvironment: true, reads: /opt/kafka/custom-config/kafka-connect.properties, anywhere: true}
  - {program: /opt/kafka/kafka_connect_run.sh, labels: {strimzi.io/kind: KafkaMirrorMaker2}, readsEnvironment: true, reads: /opt/kafka/custom-config/kafka-connect.properties, anywhere: true}
  - {program: /opt/kafka/kafka_connect_run.sh, labels: {eventstreams.ibm.com/kind: KafkaMirrorMaker2}, readsEnvironment: true, reads: /opt/kafka/custom-config/kafka-connect.properties, anywhere: true}
  - {program: /opt/kafka/kafka_mirror_maker_run.sh, readsEnvironment: true, anywhere: true}
environment:
  onlyWith: [KAFKA_CONNECT_BOOTSTRAP_SERVERS, KAFKA_MIRRORMAKER_BOOTSTRAP_SERVERS_PRODUCER]
  security:
    property: security.protocol
    tls: [KAFKA_CONNECT_TLS, KAFKA_MIRRORMAKER_TLS_PRODUCER]
    sasl: [KAFKA_CONNECT_SASL_MECHANISM, KAFKA_MIRRORMAKER_SASL_MECHANISM_PRODUCER]
  sources:
    - list:
        variable: KAFKA_CONNECT_CONFIGURATION
        separator: "\n"
    - variables:
        KAFKA_CONNECT_BOOTSTRAP_SERVERS: bootstrap.servers
        KAFKA_MIRRORMAKER_BOOTSTRAP_SERVERS_PRODUCER: bootstrap.servers

serviceLinks: ignored
owner:
  operator: Strimzi
  labels: [strimzi.io/cluster, eventstreams.ibm.com/cluster]
  resource: KafkaMirrorMaker2
  properties: spec.target.config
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
