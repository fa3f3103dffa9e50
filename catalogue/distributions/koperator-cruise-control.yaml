# Cruise Control as deployed by Koperator: the image's default command, with a config file from a
# ConfigMap.
#
# Sources: pkg/resources/cruisecontrol/deployment.go in banzaicloud/koperator and adobe/koperator.
name: koperator-cruise-control
title: Koperator Cruise Control
product: cruise-control
reference: https://github.com/adobe/koperator

images:
  - repository: banzaicloud/cruise-control
  - repository: adobe/cruise-control
  - repository: koperator/cruise-control

command: [start.sh]
starts:
  - {program: start.sh}

ports:
  rest: 8090
serviceLinks: ignored
owner:
  operator: Koperator
  labels: [kafka_cr]
  resource: KafkaCluster
  properties: spec.cruiseControlConfig.config
  annotations: spec.cruiseControlConfig.cruiseControlAnnotations
  # The pods belong to a Deployment, so the operator reconciles only the template.
