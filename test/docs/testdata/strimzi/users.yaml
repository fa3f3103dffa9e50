apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: checkout, namespace: kafka, labels: {strimzi.io/cluster: events}}
spec:
  authentication: {type: scram-sha-512}
  authorization:
    type: simple
    acls:
      - {resource: {type: topic, name: orders}, operations: [Write, Describe]}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: billing, namespace: kafka, labels: {strimzi.io/cluster: events}}
spec:
  authentication: {type: tls}
  authorization:
    type: simple
    acls:
      - {resource: {type: topic, name: order, patternType: prefix}, operations: [Read]}
      - {resource: {type: topic, name: orders.private}, operations: [Read], type: deny}
      - {resource: {type: group, name: billing}, operations: [Read]}
