# Brokers outside of the mesh, whose clients are in it.
apiVersion: v1
kind: Namespace
metadata:
  name: streams
---
apiVersion: v1
kind: Namespace
metadata:
  name: shop
  labels:
    istio-injection: enabled
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  name: all
  namespace: istio-system
spec:
  host: "*.local"
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata:
  name: events
  namespace: streams
spec:
  kafka:
    version: 4.1.0
    listeners:
      - name: internal
        port: 9093
        type: internal
        tls: true
        authentication:
          type: tls
    authorization:
      type: simple
---
# For Kafka streams/events: its pods have no sidecar, so they cannot terminate the mTLS that a
# wildcard rule makes mesh clients send. [companions/server-without-sidecar]
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  name: events-kafka-bootstrap
  namespace: streams
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  host: events-kafka-bootstrap
  trafficPolicy:
    tls:
      mode: DISABLE
---
# For Kafka streams/events: its pods have no sidecar, so they cannot terminate the mTLS that a
# wildcard rule makes mesh clients send. [companions/server-without-sidecar]
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  name: events-kafka-brokers
  namespace: streams
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  host: events-kafka-brokers
  trafficPolicy:
    tls:
      mode: DISABLE
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: checkout
  namespace: shop
spec:
  selector:
    matchLabels:
      app: checkout
  template:
    metadata:
      labels:
        app: checkout
    spec:
      containers:
        - name: checkout
          image: registry.example.com/checkout:7
          env:
            - name: KAFKA_BOOTSTRAP_SERVERS
              value: events-kafka-bootstrap.streams:9093
