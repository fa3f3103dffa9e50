# A Kafka node as deployed by Strimzi and its forks: Red Hat's Streams for Apache Kafka (AMQ
# Streams), and IBM Event Streams, which uses its own labels and puts the program in args.
#
# It is recognized by its run script, because the cluster's other pods have the same labels. The
# script reads a properties file from the pod's own ConfigMap, and no variables.
#
# Sources: docker-images/kafka-based/kafka/scripts/kafka_run.sh, KafkaCluster.java and
# KafkaBrokerConfigurationBuilder.java in strimzi/strimzi-kafka-operator.
name: strimzi-kafka
title: Strimzi Kafka
product: kafka
reference: https://strimzi.io/docs/operators/latest/deploying

version:
  tags: ['(?:^|-)kafka-(\d+\.\d+(?:\.\d+)?)']

starts:
  - {program: /opt/kafka/kafka_run.sh, anywhere: true, reads: /opt/kafka/custom-config/server.config}
roles:
  - {labels: {strimzi.io/broker-role: "true", strimzi.io/controller-role: "true"}, roles: "broker,controller"}
  - {labels: {strimzi.io/controller-role: "true"}, roles: controller}
  - {labels: {eventstreams.ibm.com/broker-role: "true", eventstreams.ibm.com/controller-role: "true"}, roles: "broker,controller"}
  - {labels: {eventstreams.ibm.com/controller-role: "true"}, roles: controller}
ports:
  client: 9092
  controller: 9090
  replication: 9091
serviceLinks: ignored
owner:
  operator: Strimzi
  labels: [strimzi.io/cluster, eventstreams.ibm.com/cluster]
  resource: Kafka
  properties: spec.kafka.config
  annotations: spec.kafka.template.pod.metadata.annotations
  fields:
    advertised.listeners: "spec.kafka.listeners (of the type cluster-ip with advertisedHost and advertisedPort, or tlsroute since Strimzi 1.1)"
    broker.rack: "spec.kafka.rack (as type: environment-variable with an envVarName, since Strimzi 1.0)"
    authorizer.class.name: "spec.kafka.authorization (as authorizerClass of the type custom)"
    super.users: spec.kafka.authorization.superUsers
  rack: {file: /opt/kafka/custom-config/server.config, property: broker.rack, reference: '^\$\{strimzienv:(\w+)\}$'}
  identity: sluice inject enables mesh identity on the Kafka resource's listeners that have neither TLS nor authentication
  ports: [9090, 9091]
  # The pods belong to a StrimziPodSet. The operator compares only their annotations
  # (PodRevision.java: strimzi.io/revision, a hash of the desired pod, and
  # strimzi.io/resource-revision), and resizes a pod in place if its resources differ.
  compares:
    - [metadata, annotations, "strimzi.io/*"]
    - [metadata, labels, "strimzi.io/*"]
    - [metadata, annotations, "eventstreams.ibm.com/*"]
    - [metadata, labels, "eventstreams.ibm.com/*"]
    - [spec, containers, "*", resources]
