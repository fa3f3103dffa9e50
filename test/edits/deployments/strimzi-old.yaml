# A user of an old Strimzi cluster, whose brokers require IdempotentWrite.
apiVersion: kafka.strimzi.io/v1beta1
kind: Kafka
metadata:
  name: archive
  namespace: streams
spec:
  kafka:
    version: 2.7.0
    replicas: 3
    listeners:
      - name: tls
        port: 9093
        type: internal
        tls: true
        authentication:
          type: tls
    authorization:
      type: simple
---
apiVersion: kafka.strimzi.io/v1beta1
kind: KafkaUser
metadata:
  name: archiver
  namespace: streams
  labels:
    strimzi.io/cluster: archive
spec:
  authentication:
    type: tls
  authorization:
    type: simple
    acls:
      - resource:
          type: topic
          name: archive
        operation: Write
      - resource:
          type: cluster
        operation: IdempotentWrite
