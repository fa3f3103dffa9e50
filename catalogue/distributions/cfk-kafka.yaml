# Kafka as deployed by Confluent for Kubernetes. A shell runs a script that an init container has
# copied to an emptyDir along with the config. The environment variables of Confluent's images are
# not read.
#
# The operator is closed source. This entry is based on the pods shown in kafka-docker-playground
# (issues 8423, 8515, 8565 and 8626), which use the same command for every component.
name: cfk-kafka
title: Kafka (Confluent for Kubernetes)
product: kafka
reference: https://docs.confluent.io/operator/current/overview.html

images:
  - repository: cp-kafka
  - repository: cp-server
  - repository: cp-enterprise-kafka

starts:
  - {program: /mnt/config/kafka/bin/run}
  - {program: /mnt/config/kraftcontroller/bin/run}
roles:
  - {labels: {platform.confluent.io/type: kraftcontroller}, roles: controller}
ports:
  client: 9092
  internal: 9071
  controller: 9074
serviceLinks: ignored
owner:
  operator: Confluent for Kubernetes
  labels: [platform.confluent.io/type]
  resource: Kafka or KRaftController
  properties: spec.configOverrides.server
  annotations: spec.podTemplate.annotations
  fields:
    advertised.listeners: "spec.listeners.external.externalAccess (of the type staticForHostBasedRouting)"
    broker.rack: "spec.rackAssignment (with the label topology.kubernetes.io/zone)"
  identity: the plugin must be on the brokers' classpath, which is set by the closed-source image in spec.image.init; see docs/other-operators.md#confluent-for-kubernetes for alternatives
  # The pods belong to a StatefulSet, so the operator reconciles only the template.
