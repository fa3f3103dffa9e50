# ZooKeeper as deployed by Confluent for Kubernetes. A shell runs a script that an init container
# has copied to an emptyDir along with the config. The environment variables of Confluent's images
# are not read.
#
# The operator is closed source. This entry is based on the pods shown in kafka-docker-playground
# (issues 8423, 8515, 8565 and 8626), which use the same command for every component.
name: cfk-zookeeper
title: ZooKeeper (Confluent for Kubernetes)
product: zookeeper
reference: https://docs.confluent.io/operator/current/overview.html

images:
  - repository: cp-zookeeper

starts:
  - {program: /mnt/config/zookeeper/bin/run}
ports:
  client: 2181
  follower: 2888
  election: 3888
serviceLinks: ignored
owner:
  operator: Confluent for Kubernetes
  labels: [platform.confluent.io/type]
  resource: Zookeeper
  properties: spec.configOverrides.server
  annotations: spec.podTemplate.annotations
  # The pods belong to a StatefulSet, so the operator reconciles only the template.
