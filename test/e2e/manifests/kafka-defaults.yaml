# A broker from the official image without any variables, behind a Service named kafka.
apiVersion: v1
kind: Service
metadata: {name: kafka}
spec:
  selector: {app: kafka}
  ports:
    - {name: tcp-kafka, port: 9092}
---
apiVersion: v1
kind: Pod
metadata:
  name: kafka
  labels: {app: kafka}
spec:
  terminationGracePeriodSeconds: 5
  containers:
    - name: kafka
      image: apache/kafka:{{.Version}}
      ports:
        - {name: tcp-kafka, containerPort: 9092}
      resources: {requests: {cpu: 50m, memory: 256Mi}}
