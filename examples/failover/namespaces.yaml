# Each Kafka cluster has its own namespace, and its own ID from kafka-storage.sh random-uuid.
apiVersion: v1
kind: Namespace
metadata:
  name: kafka
  labels: {istio-injection: enabled}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: cluster, namespace: kafka}
data: {id: 3Xk0b7mVQnS1tYc9eLw2Hg}
---
apiVersion: v1
kind: Namespace
metadata:
  name: standby
  labels: {istio-injection: enabled}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: cluster, namespace: standby}
data: {id: p8RzD4uJTq6aNf5vK1oBxA}
---
apiVersion: v1
kind: Namespace
metadata:
  name: mirror
  labels: {istio-injection: enabled}
---
apiVersion: v1
kind: Namespace
metadata:
  name: shop
  labels: {istio-injection: enabled}
