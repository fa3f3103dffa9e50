# Three KRaft nodes without Kafka authentication. An AuthorizationPolicy controls access.
apiVersion: v1
kind: Namespace
metadata:
  name: streams
  labels:
    istio-injection: enabled
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kafka
  namespace: streams
spec:
  serviceName: kafka-headless
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: kafka
  template:
    metadata:
      labels:
        app: kafka
      annotations:
        proxy.istio.io/config: |
          holdApplicationUntilProxyStarts: true
          proxyMetadata:
            EXIT_ON_ZERO_ACTIVE_CONNECTIONS: "true"
    spec:
      enableServiceLinks: false
      serviceAccountName: kafka
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: kafka
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: kafka
      containers:
        - name: kafka
          image: apache/kafka:4.1.0@sha256:bff074a5d0051dbc0bbbcd25b045bb1fe84833ec0d3c7c965d1797dd289ec88f
          command: [/bin/sh, -c]
          args:
            - |
              export KAFKA_NODE_ID=${HOSTNAME##*-}
              export KAFKA_ADVERTISED_LISTENERS=CLIENTS://$HOSTNAME.kafka-headless.streams.svc.cluster.local:9092,REPLICATION://$HOSTNAME.kafka-headless.streams.svc.cluster.local:9094
              exec /etc/kafka/docker/run
          env:
            - name: CLUSTER_ID
              value: Zr0x8m0yQd2uC1s5nT3k7A
            - name: KAFKA_PROCESS_ROLES
              value: broker,controller
            - name: KAFKA_LISTENERS
              value: CLIENTS://:9092,REPLICATION://:9094,CONTROLLER://:9093
            - name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP
              value: CLIENTS:PLAINTEXT,REPLICATION:PLAINTEXT,CONTROLLER:PLAINTEXT
            - name: KAFKA_CONTROLLER_LISTENER_NAMES
              value: CONTROLLER
            - name: KAFKA_INTER_BROKER_LISTENER_NAME
              value: REPLICATION
            - name: KAFKA_CONTROLLER_QUORUM_VOTERS
              value: 0@kafka-0.kafka-headless.streams.svc.cluster.local:9093,1@kafka-1.kafka-headless.streams.svc.cluster.local:9093,2@kafka-2.kafka-headless.streams.svc.cluster.local:9093
            - name: KAFKA_LOG_DIRS
              value: /var/lib/kafka/data/logs
            - name: KAFKA_DEFAULT_REPLICATION_FACTOR
              value: "3"
          ports:
            - name: tcp-clients
              containerPort: 9092
            - name: tcp-controller
              containerPort: 9093
            - name: tcp-replication
              containerPort: 9094
          readinessProbe:
            tcpSocket:
              port: tcp-clients
          resources:
            requests:
              cpu: "1"
              memory: 2Gi
            limits:
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/kafka/data
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 50Gi
---
# For StatefulSet streams/kafka: a client whose proxy discovers headless Service kafka-headless
# before its pods exist would keep sending plaintext and get connection resets.
# [companions/destination-rule]
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  name: kafka-headless
  namespace: streams
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  host: kafka-headless
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: v1
kind: Service
metadata:
  name: kafka-headless
  namespace: streams
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: kafka
  ports:
    - name: tcp-clients
      port: 9092
    - name: tcp-controller
      port: 9093
    - name: tcp-replication
      port: 9094
---
# Clients start here.
apiVersion: v1
kind: Service
metadata:
  name: kafka
  namespace: streams
spec:
  selector:
    app: kafka
  ports:
    - name: tcp-clients
      port: 9092
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: kafka
  namespace: streams
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: kafka
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  name: default
  namespace: streams
spec:
  mtls:
    mode: STRICT
---
# Producers and consumers reach the listener for clients, and nodes reach each other.
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  name: kafka
  namespace: streams
spec:
  selector:
    matchLabels:
      app: kafka
  rules:
    - from:
        - source:
            principals: [cluster.local/ns/streams/sa/kafka]
    - from:
        - source:
            principals: [cluster.local/ns/shop/sa/checkout]
      to:
        - operation:
            ports: ["9092"]
