# A dedicated MirrorMaker 2 with two replicas, outside the mesh.
apiVersion: v1
kind: Namespace
metadata:
  name: backup
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: mirror
  namespace: backup
data:
  mm2.properties: |
    clusters = shop, backup
    shop.bootstrap.servers = kafka.shop.example.com:9092
    backup.bootstrap.servers = kafka.backup.example.com:9092
    shop->backup.enabled = true
    shop->backup.sync.group.offsets.enabled = true
    sync.topic.acls.enabled = false
    dedicated.mode.enable.internal.rest = true
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: mirror
  namespace: backup
spec:
  replicas: 2
  selector:
    matchLabels:
      app: mirror
  template:
    metadata:
      labels:
        app: mirror
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: mirror
          image: apache/kafka:4.1.0@sha256:bff074a5d0051dbc0bbbcd25b045bb1fe84833ec0d3c7c965d1797dd289ec88f
          command: [/opt/kafka/bin/connect-mirror-maker.sh, /etc/mirror/mm2.properties]
          env:
            - name: KAFKA_HEAP_OPTS
              value: -Xmx1G
          resources:
            limits:
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: config
              mountPath: /etc/mirror
      volumes:
        - name: config
          configMap:
            name: mirror
