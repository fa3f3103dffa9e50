# ksqlDB and Control Center as deployed by Confluent for Kubernetes. A shell runs a script that an
# init container has copied to an emptyDir along with the config. The environment variables of
# Confluent's images are not read.
#
# The operator is closed source. This entry is based on the pods shown in kafka-docker-playground
# (issues 8423, 8515, 8565 and 8626), which use the same command for every component.
name: cfk-client
title: ksqlDB and Control Center (Confluent for Kubernetes)
product: client
reference: https://docs.confluent.io/operator/current/overview.html

images:
  - repository: cp-ksqldb-server
  - repository: cp-enterprise-control-center
  - repository: cp-enterprise-control-center-next-gen

starts:
  - {program: /mnt/config/ksqldb/bin/run}
  - {program: /mnt/config/controlcenter/bin/run}
ports:
  ksqldb: 8088
  control-center: 9021
serviceLinks: ignored
owner:
  operator: Confluent for Kubernetes
  labels: [platform.confluent.io/type]
  resource: KsqlDB or ControlCenter
  properties: spec.configOverrides.server
  annotations: spec.podTemplate.annotations
  # The pods belong to a StatefulSet, so the operator reconciles only the template.
