# Kafka Connect as deployed by Confluent for Kubernetes. A shell runs a script that an init
# container has copied to an emptyDir along with the config. The environment variables of
# Confluent's images are not read.
#
# The operator is closed source. This entry is based on the pods shown in kafka-docker-playground
# (issues 8423, 8515, 8565 and 8626), which use the same command for every component.
name: cfk-connect
title: Kafka Connect (Confluent for Kubernetes)
product: connect
reference: https://docs.confluent.io/operator/current/overview.html

images:
  - repository: cp-kafka-connect
  - repository: cp-kafka-connect-base
  - repository: cp-server-connect
  - repository: cp-server-connect-base
  # A custom image with connector plugins.
  - repository: "*connect*"
    mounts: [/mnt/config]

starts:
  - {program: /mnt/config/connect/bin/run}
ports:
  rest: 8083
serviceLinks: ignored
owner:
  operator: Confluent for Kubernetes
  labels: [platform.confluent.io/type]
  resource: Connect
  properties: spec.configOverrides.server
  annotations: spec.podTemplate.annotations
  # The pods belong to a StatefulSet, so the operator reconciles only the template.
