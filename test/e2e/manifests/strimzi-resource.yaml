# A Kafka resource with a mesh listener, an authorizer and a User Operator.
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: kafka}
spec:
  kafka:
    listeners:
      - {name: mesh, port: 9092, type: internal, tls: false}
    authorization: {type: simple}
    template: {pod: {metadata: {annotations: {sluice.dev/principal-builder: enforce}}}}
  entityOperator: {userOperator: {}}
