# ZooKeeper as deployed by Strimzi up to 0.45, and by its forks.
#
# The run script generates the config from ZOOKEEPER_CONFIGURATION, which has one property per
# line, and from the number of servers. Since 0.36, a server's own entry is 0.0.0.0 if there are
# several servers.
#
# Sources: docker-images/kafka-based/kafka/scripts/zookeeper_run.sh and
# zookeeper_config_generator.sh in strimzi/strimzi-kafka-operator, release 0.45.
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
  # The pods belong to a StrimziPodSet. The operator compares only their annotations
  # (PodRevision.java: strimzi.io/revision, a hash of the desired pod, and
  # strimzi.io/resource-revision), and resizes a pod in place if its resources differ.
  compares:
    - [metadata, annotations, "strimzi.io/*"]
    - [metadata, labels, "strimzi.io/*"]
    - [metadata, annotations, "eventstreams.ibm.com/*"]
    - [metadata, labels, "eventstreams.ibm.com/*"]
    - [spec, containers, "*", resources]
