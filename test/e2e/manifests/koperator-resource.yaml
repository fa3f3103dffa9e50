# A KafkaCluster with a mesh listener in addition to the nodes' listeners.
apiVersion: kafka.banzaicloud.io/v1beta1
kind: KafkaCluster
metadata: {name: kafka}
spec:
  kRaft: true
  brokerConfigGroups:
    default:
      processRoles: [controller, broker]
      brokerAnnotations: {sluice.dev/principal-builder: enforce}
  brokers:
    - {id: 0, brokerConfigGroup: default}
    - {id: 1, brokerConfigGroup: default}
    - {id: 2, brokerConfigGroup: default}
  listenersConfig:
    sslSecrets: {tlsSecretName: kafka-ca, create: true}
    internalListeners:
      - {name: internal, type: ssl, containerPort: 29092, usedForInnerBrokerCommunication: true}
      - {name: controller, type: ssl, containerPort: 29093, usedForControllerCommunication: true}
      - {name: mesh, type: plaintext, containerPort: 9092}
