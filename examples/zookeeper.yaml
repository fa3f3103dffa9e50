# Three ZooKeeper servers, configured the way Bitnami's chart does it,
# for Kafka clusters that have not migrated to KRaft.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: zookeeper
  namespace: events
spec:
  serviceName: zookeeper-headless
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: zookeeper
  template:
    metadata:
      labels:
        app: zookeeper
    spec:
      containers:
        - name: zookeeper
          image: docker.io/bitnami/zookeeper:3.9.3
          ports:
            - {name: client, containerPort: 2181}
            - {name: follower, containerPort: 2888}
            - {name: election, containerPort: 3888}
          env:
            - name: ZOO_SERVERS
              value: >-
                zookeeper-0.zookeeper-headless:2888:3888::1
                zookeeper-1.zookeeper-headless:2888:3888::2
                zookeeper-2.zookeeper-headless:2888:3888::3
            - {name: ZOO_AUTOPURGE_INTERVAL, value: "24"}
            - {name: ALLOW_ANONYMOUS_LOGIN, value: "yes"}
            - name: ZOO_LISTEN_ALLIPS_ENABLED # the chart's default
              value: "no"
          volumeMounts:
            - {name: data, mountPath: /bitnami/zookeeper}
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: zookeeper}}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 8Gi}}
---
apiVersion: v1
kind: Service
metadata:
  name: zookeeper-headless
  namespace: events
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: zookeeper}
  ports:
    - {name: tcp-client, port: 2181}
    - {name: tcp-follower, port: 2888}
    - {name: tcp-election, port: 3888}
