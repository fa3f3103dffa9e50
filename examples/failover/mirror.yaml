apiVersion: v1
kind: ServiceAccount
metadata: {name: mirror, namespace: mirror}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: mirror, namespace: mirror}
data:
  mm2.properties: |
    clusters = active, standby
    active.bootstrap.servers = bootstrap.kafka:9092
    standby.bootstrap.servers = bootstrap.standby:9092
    active->standby.enabled = true
    topics = orders, pay\\..*
    groups = checkout

    # Keep topic names, so that the same Roles and client configs fit both clusters.
    replication.policy.class = org.apache.kafka.connect.mirror.IdentityReplicationPolicy
    sync.topic.acls.enabled = false
    sync.group.offsets.enabled = true

    # Write nothing to the active cluster.
    offset-syncs.topic.location = target
    emit.heartbeats.enabled = false

    # The defaults are one minute for offsets, and ten for new topics and groups.
    emit.checkpoints.interval.seconds = 10
    sync.group.offsets.interval.seconds = 10
    refresh.topics.interval.seconds = 10
    refresh.groups.interval.seconds = 10

    # -1 is the standby's default.replication.factor.
    replication.factor = -1
    checkpoints.topic.replication.factor = -1
    offset-syncs.topic.replication.factor = -1
    config.storage.replication.factor = -1
    offset.storage.replication.factor = -1
    status.storage.replication.factor = -1
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: mirror, namespace: mirror}
spec:
  replicas: 1
  strategy: {type: Recreate} # two pods would need dedicated.mode.enable.internal.rest
  selector:
    matchLabels: {app: mirror}
  template:
    metadata:
      labels: {app: mirror}
    spec:
      serviceAccountName: mirror
      containers:
        - name: mirror
          image: apache/kafka:4.3.1
          command: [/opt/kafka/bin/connect-mirror-maker.sh, /etc/mirror/mm2.properties]
          env:
            - {name: KAFKA_HEAP_OPTS, value: -Xmx512M}
          resources:
            requests: {cpu: 100m, memory: 1Gi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: config, mountPath: /etc/mirror}
      volumes:
        - name: config
          configMap: {name: mirror}
