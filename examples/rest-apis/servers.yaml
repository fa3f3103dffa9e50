# Kafka Connect and a schema registry for the cluster of ../identity. Neither has credentials or TLS
# settings: Kafka knows each by its service account, and the namespace requires mTLS.
apiVersion: v1
kind: ServiceAccount
metadata: {name: connect, namespace: kafka}
automountServiceAccountToken: false # a connector can read any file of the worker
---
# Workers forward requests to their leader's pod IP. Their sidecars use mTLS for that only if the
# Service is headless, and its port name does not declare a protocol.
apiVersion: v1
kind: Service
metadata: {name: connect, namespace: kafka}
spec:
  clusterIP: None
  selector: {app: connect}
  ports:
    - {name: rest, port: 8083}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: connect, namespace: kafka}
data:
  worker.properties: |
    bootstrap.servers=bootstrap.kafka:9092
    group.id=kafka-connect
    config.storage.topic=connect-configs
    offset.storage.topic=connect-offsets
    status.storage.topic=connect-status
    config.storage.replication.factor=-1
    offset.storage.replication.factor=-1
    status.storage.replication.factor=-1
    key.converter=org.apache.kafka.connect.storage.StringConverter
    value.converter=org.apache.kafka.connect.storage.StringConverter
    # The file connectors are only for trying this out.
    plugin.path=/opt/kafka/libs/connect-file-4.3.1.jar
    plugin.discovery=service_load
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: connect, namespace: kafka}
spec:
  selector:
    matchLabels: {app: connect}
  template:
    metadata:
      labels: {app: connect}
    spec:
      serviceAccountName: connect
      containers:
        - name: connect
          image: apache/kafka:4.3.1
          command: [/opt/kafka/bin/connect-distributed.sh, /config/worker.properties]
          env:
            - {name: KAFKA_HEAP_OPTS, value: -Xmx384M}
          ports:
            - {name: http, containerPort: 8083}
          readinessProbe:
            httpGet: {path: /health, port: http}
          resources:
            requests: {cpu: 100m, memory: 768Mi}
            limits: {memory: 768Mi}
          volumeMounts:
            - {name: config, mountPath: /config}
      volumes:
        - name: config
          configMap: {name: connect}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: registry, namespace: kafka}
---
apiVersion: v1
kind: Service
metadata: {name: registry, namespace: kafka}
spec:
  selector: {app: registry}
  ports:
    - {name: http, port: 8080}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: registry, namespace: kafka}
spec:
  selector:
    matchLabels: {app: registry}
  template:
    metadata:
      labels: {app: registry}
    spec:
      serviceAccountName: registry
      containers:
        - name: registry
          image: apicurio/apicurio-registry:3.0.9
          env:
            - {name: APICURIO_STORAGE_KIND, value: kafkasql}
            - {name: APICURIO_KAFKASQL_BOOTSTRAP_SERVERS, value: "bootstrap.kafka:9092"}
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /apis/ccompat/v7/subjects, port: http}
          resources:
            requests: {cpu: 100m, memory: 1Gi}
            limits: {memory: 1Gi}
