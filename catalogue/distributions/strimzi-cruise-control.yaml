# Cruise Control as deployed by Strimzi and its forks.
#
# The run script always connects to the replication listener, with TLS unless STRIMZI_CC_TLS_ENABLED
# is false, which Strimzi 1.3 added. spec.cruiseControl.config can override neither that nor the
# address, and Sluice does not read the properties file.
#
# Sources: docker-images/kafka-based/kafka/cruise-control-scripts/cruise_control_run.sh and
# CruiseControl.java in strimzi/strimzi-kafka-operator.
name: strimzi-cruise-control
title: Strimzi Cruise Control
product: cruise-control
reference: https://strimzi.io/docs/operators/latest/deploying

version:
  tags: ['(?:^|-)kafka-(\d+\.\d+(?:\.\d+)?)']

starts:
  - {program: /opt/cruise-control/cruise_control_run.sh, readsEnvironment: true, anywhere: true}
environment:
  security: {property: security.protocol, tls: [STRIMZI_CC_TLS_ENABLED]}
  sources:
    - variables:
        STRIMZI_KAFKA_BOOTSTRAP_SERVERS: bootstrap.servers
defaults:
  security.protocol: SSL

ports:
  rest: 9090
serviceLinks: ignored
owner:
  operator: Strimzi
  labels: [strimzi.io/cluster, eventstreams.ibm.com/cluster]
  resource: Kafka
  properties: spec.cruiseControl.config
  annotations: spec.cruiseControl.template.pod.metadata.annotations
  # The pods belong to a Deployment, so the operator reconciles only the template.
