# A KafkaCluster with a mesh listener in addition to the nodes' listeners.
apiVersion: kafka.banzaicloud.io/v1beta1
kind: KafkaCluster
metadata: {name: kafka}
spec:
  kRaft: true
  headlessServiceEnabled: false
  brokerConfigGroups:
    default:
      processRoles: [controller, broker]
      terminationGracePeriodSeconds: 5
      kafkaHeapOpts: -Xmx320M
      brokerAnnotations: {sluice.dev/principal-builder: enforce, prometheus.io/scrape: "true", prometheus.io/port: "9020"}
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
