apiVersion: v1
kind: Namespace
metadata: {name: kafka, labels: {istio-injection: enabled}}
---
apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {istio-injection: enabled}}
---
# Its Secret is a copy of that of the KafkaUser.
apiVersion: apps/v1
kind: Deployment
metadata: {name: checkout, namespace: shop}
spec:
  template:
    spec:
      serviceAccountName: checkout
      containers:
        - name: app
          image: example.com/checkout:1
          env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "events-kafka-bootstrap.kafka:9092"}]
          envFrom: [{secretRef: {name: checkout}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: billing, namespace: kafka}
spec:
  template:
    spec:
      serviceAccountName: billing
      containers:
        - name: app
          image: example.com/billing:1
          env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "events-kafka-bootstrap:9093"}]
          volumeMounts: [{name: user, mountPath: /user}]
      volumes: [{name: user, secret: {secretName: billing}}]
