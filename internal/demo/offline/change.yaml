# What runs when the policy arrives, in addition to cluster.yaml and the pods that were admitted.
apiVersion: apps/v1
kind: Deployment
metadata: {name: checkout, namespace: shop}
spec:
  template:
    metadata:
      labels: {app: checkout, sidecar.istio.io/inject: "true"}
    spec:
      serviceAccountName: checkout
      containers:
        - name: checkout
          image: checkout
          env:
            - {name: KAFKA_BOOTSTRAP_SERVERS, value: "kafka.events:9092"}
---
# The last object is the change.
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: allow-frontend, namespace: events}
spec:
  selector:
    matchLabels: {app: kafka}
  rules:
    - from:
        - source: {namespaces: [events, frontend]}
