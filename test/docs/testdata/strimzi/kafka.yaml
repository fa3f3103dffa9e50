# The cluster of docs/strimzi.md before the guide. The test adds the guide's listener at the comment.
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: events, namespace: kafka}
spec:
  kafka:
    version: 4.3.1
    listeners:
      - {name: scram, port: 9092, type: internal, tls: false, authentication: {type: scram-sha-512}}
      - {name: tls, port: 9093, type: internal, tls: true, authentication: {type: tls}}
      # more listeners
    authorization:
      type: simple
  entityOperator:
    userOperator: {}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: dual, namespace: kafka, labels: {strimzi.io/cluster: events}}
spec:
  replicas: 3
  roles: [controller, broker]
  storage: {type: persistent-claim, size: 1Gi}
