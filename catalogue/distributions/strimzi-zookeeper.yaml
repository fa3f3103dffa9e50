# A server of ZooKeeper as Strimzi made it up to 0.45, and its forks.
#
# The run script writes the file from ZOOKEEPER_CONFIGURATION, a property a line, and the
# number of servers. Its own entry is 0.0.0.0 since 0.36 where there is more than one
# server.
# Sources: docker-images/kafka-based/kafka/scripts/zookeeper_run.sh and
# zookeeper_config_generator.sh of strimzi/strimzi-kafka-operator, release 0.45.
name: strimzi-zookeeper
title: Strimzi ZooKeeper
product: zookeeper
reference: https://strimzi.io/docs/operators/0.45.0/deploying

starts:
  - {program: /opt/kafka/zookeeper_run.sh, readsEnvironment: true, anywhere: true}
environment:
  sources:
    - list:
        variable: ZOOKEEPER_CONFIGURATION
        separator: "\n"
# The script always writes these, and spec.zookeeper.config cannot override them.
defaults:
  secureClientPort: "2181"
  sslQuorum: "true"

ports:
  client: 2181
  follower: 2888
  election: 3888
serviceLinks: ignored
owner:
  operator: Strimzi
  labels: [strimzi.io/cluster, eventstreams.ibm.com/cluster]
  resource: Kafka
  properties: spec.zookeeper.config
  annotations: spec.zookeeper.template.pod.metadata.annotations
  # The pods are those of a StrimziPodSet, which the operator compares by annotations
  # alone (PodRevision.java: strimzi.io/revision, a hash of the pod as it wants it, and
  # strimzi.io/resource-revision). It resizes a pod in place when the resources differ.
  compares:
    - [metadata, annotations, "strimzi.io/*"]
    - [metadata, labels, "strimzi.io/*"]
    - [metadata, annotations, "eventstreams.ibm.com/*"]
    - [metadata, labels, "eventstreams.ibm.com/*"]
    - [spec, containers, "*", resources]
