# Two idle pods with Kafka's console tools, in place of your applications. Neither has
# credentials or TLS settings. checkout has ACLs; reports has none.
apiVersion: v1
kind: ServiceAccount
metadata: {name: checkout, namespace: shop}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: checkout, namespace: shop}
spec:
  selector:
    matchLabels: {app: checkout}
  template:
    metadata:
      labels: {app: checkout}
      annotations:
        sluice.dev/role: client # start only after the proxy, and Kafka, are ready
    spec:
      serviceAccountName: checkout
      terminationGracePeriodSeconds: 1
      containers:
        - name: client
          image: apache/kafka:4.3.1
          command: [tail, -f, /dev/null]
          env:
            - {name: KAFKA_BOOTSTRAP_SERVERS, value: "bootstrap.kafka:9092"}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: reports, namespace: shop}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: reports, namespace: shop}
spec:
  selector:
    matchLabels: {app: reports}
  template:
    metadata:
      labels: {app: reports}
      annotations:
        sluice.dev/role: client # start only after the proxy, and Kafka, are ready
    spec:
      serviceAccountName: reports
      terminationGracePeriodSeconds: 1
      containers:
        - name: client
          image: apache/kafka:4.3.1
          command: [tail, -f, /dev/null]
          env:
            - {name: KAFKA_BOOTSTRAP_SERVERS, value: "bootstrap.kafka:9092"}
