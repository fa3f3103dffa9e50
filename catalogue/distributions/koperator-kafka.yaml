# A broker or controller as deployed by Koperator, either Banzai Cloud's original or Adobe's fork.
# These are bare pods.
#
# The command waits for the sidecar if ENVOY_SIDECAR_STATUS shows that there is one, and then
# starts Kafka with the config file from the broker's own ConfigMap.
#
# Sources: pkg/resources/kafka/pod.go, kafka.go and wait-for-envoy-sidecar.sh in
# banzaicloud/koperator and adobe/koperator.
name: koperator-kafka
title: Koperator Kafka
product: kafka
reference: https://github.com/adobe/koperator

version:
  tags: ['^2\.1[0-3]-(\d+\.\d+\.\d+)']

starts:
  - {program: kafka-server-start.sh, files: [/config/broker-config, /mod-config/broker-config], override: --override, anywhere: true}
roles:
  - {labels: {isControllerNode: "true", isBrokerNode: "true"}, roles: "broker,controller"}
  - {labels: {isControllerNode: "true"}, roles: controller}
  - {labels: {processRoles: broker}, roles: broker}
ports:
  client: 9092
  controller: 29093
serviceLinks: ignored
owner:
  operator: Koperator
  labels: [kafka_cr]
  resource: KafkaCluster
  properties: spec.readOnlyConfig
  annotations: spec.brokerConfigGroups.*.brokerAnnotations
  fields:
    advertised.listeners: "spec.listenersConfig.externalListeners"
    broker.rack: "spec.rackAwareness (with the label topology.kubernetes.io/zone)"
  identity: sluice inject enables mesh identity on the KafkaCluster's internal plaintext listeners that neither the nodes nor Koperator use
  # The operator computes a three-way patch from its last-applied annotation to the desired pod,
  # and replaces the pod unless the patch is empty (handleRollingUpgrade in kafka.go;
  # banzaicloud/k8s-objectmatcher). Added fields are ignored, but changing a field that the
  # operator set triggers a replacement.
  compares:
    - [metadata, annotations]
    - [metadata, labels]
    - [spec, affinity]
    - [spec, containers]
    - [spec, hostname]
    - [spec, imagePullSecrets]
    - [spec, initContainers]
    - [spec, nodeSelector]
    - [spec, priorityClassName]
    - [spec, restartPolicy]
    - [spec, securityContext]
    - [spec, serviceAccountName]
    - [spec, subdomain]
    - [spec, terminationGracePeriodSeconds]
    - [spec, tolerations]
    - [spec, volumes]
