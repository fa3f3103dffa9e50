# Brokers in ZooKeeper mode, with a mounted server.properties. Their sidecars cannot reach istiod
# until the test allows it.
apiVersion: v1
kind: Service
metadata: {name: kafka}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: kafka}
  ports:
    - {name: tcp-kafka, port: 9092}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: kafka}
data:
  server.properties: |
    zookeeper.connect=zookeeper.{{.Namespace}}.svc.cluster.local:2181
    listeners=PLAINTEXT://:9092
    log.dirs=/tmp/kafka-logs
    offsets.topic.replication.factor=1
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka}
spec:
  serviceName: kafka
  replicas: 2
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: kafka}}
  template:
    metadata:
      labels: {app: kafka}
      annotations:
        sidecar.istio.io/nativeSidecar: "{{.Native}}"
        proxy.istio.io/config: |
          discoveryAddress: {{.Discovery}}.{{.Namespace}}.svc.cluster.local:15012
          proxyMetadata:
            ISTIOD_SAN: istiod.istio-system.svc
    spec:
      terminationGracePeriodSeconds: 5
      containers:
        - name: kafka
          image: apache/kafka:{{.Version}}
          command: [/bin/sh, -c]
          args:
            - |
              exec /opt/kafka/bin/kafka-server-start.sh /config/server.properties \
                --override broker.id=${HOSTNAME##*-} \
                --override advertised.listeners=PLAINTEXT://$HOSTNAME.kafka.{{.Namespace}}.svc.cluster.local:9092
          env:
            - {name: KAFKA_HEAP_OPTS, value: -Xmx256M}
          ports:
            - {name: tcp-kafka, containerPort: 9092}
          resources: {requests: {cpu: 50m, memory: 256Mi}}
          volumeMounts:
            - {name: config, mountPath: /config}
      volumes:
        - name: config
          configMap: {name: kafka}
