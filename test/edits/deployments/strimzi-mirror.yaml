# Topics of another cluster, copied into this one by Strimzi's MirrorMaker 2.
apiVersion: v1
kind: Namespace
metadata:
  name: backup
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaMirrorMaker2
metadata:
  name: mirror
  namespace: backup
spec:
  version: 4.1.0
  replicas: 2
  target:
    alias: backup
    bootstrapServers: kafka-bootstrap.backup.svc:9093
    groupId: mirror
    configStorageTopic: mirror-configs
    offsetStorageTopic: mirror-offsets
    statusStorageTopic: mirror-status
    tls:
      trustedCertificates:
        - secretName: backup-cluster-ca-cert
          pattern: "*.crt"
  mirrors:
    - source:
        alias: shop
        bootstrapServers: kafka.shop.example.com:443
        tls:
          trustedCertificates:
            - secretName: shop-cluster-ca-cert
              pattern: "*.crt"
      sourceConnector:
        tasksMax: 4
        config:
          sync.topic.acls.enabled: false
      checkpointConnector:
        config:
          sync.group.offsets.enabled: true
