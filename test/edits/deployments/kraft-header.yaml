# Three KRaft nodes with mesh identity and client quotas, configured
# manually as docs/plugin.md and docs/monitoring.md describe.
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
        sluice.dev/identity-9092: mesh
        sluice.dev/identity-9093: mesh
        sluice.dev/identity-9094: mesh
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
          image: apache/kafka:4.4.0@sha256:4444444444444444444444444444444444444444444444444444444444444444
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
              value: CLIENTS:SSL,REPLICATION:SSL,CONTROLLER:SSL
            - name: KAFKA_CONTROLLER_LISTENER_NAMES
              value: CONTROLLER
            - name: KAFKA_INTER_BROKER_LISTENER_NAME
              value: REPLICATION
            - name: KAFKA_CONTROLLER_QUORUM_VOTERS
              value: 0@kafka-0.kafka-headless.streams.svc.cluster.local:9093,1@kafka-1.kafka-headless.streams.svc.cluster.local:9093,2@kafka-2.kafka-headless.streams.svc.cluster.local:9093
            - name: CLASSPATH
              value: /opt/sluice/sluice-principal.jar
            - name: KAFKA_LISTENER_NAME_CLIENTS_SSL_ENGINE_FACTORY_CLASS
              value: dev.sluice.kafka.MeshIdentitySslEngineFactory
            - name: KAFKA_LISTENER_NAME_CLIENTS_PRINCIPAL_BUILDER_CLASS
              value: dev.sluice.kafka.MeshPrincipalBuilder
            - name: KAFKA_LISTENER_NAME_REPLICATION_SSL_ENGINE_FACTORY_CLASS
              value: dev.sluice.kafka.MeshIdentitySslEngineFactory
            - name: KAFKA_LISTENER_NAME_REPLICATION_PRINCIPAL_BUILDER_CLASS
              value: dev.sluice.kafka.MeshPrincipalBuilder
            - name: KAFKA_LISTENER_NAME_CONTROLLER_SSL_ENGINE_FACTORY_CLASS
              value: dev.sluice.kafka.MeshIdentitySslEngineFactory
            - name: KAFKA_LISTENER_NAME_CONTROLLER_PRINCIPAL_BUILDER_CLASS
              value: dev.sluice.kafka.MeshPrincipalBuilder
            - name: KAFKA_SLUICE_IDENTITY_TRUST_DOMAINS
              value: cluster.local
            - name: KAFKA_SLUICE_IDENTITY_SELF
              value: spiffe://cluster.local/ns/streams/sa/kafka
            - name: KAFKA_AUTHORIZER_CLASS_NAME
              value: dev.sluice.kafka.CountingAuthorizer
            - name: KAFKA_CLIENT_QUOTA_CALLBACK_CLASS
              value: dev.sluice.kafka.MeshQuotaCallback
            - name: KAFKA_SLUICE_CLIENTS_LIMITS
              value: /etc/sluice/limits/limits.properties
            - name: KAFKA_SUPER_USERS
              value: User:spiffe://cluster.local/ns/streams/sa/kafka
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
            - name: plug-in
              mountPath: /opt/sluice
              readOnly: true
            - name: identity
              mountPath: /etc/sluice/identity
              readOnly: true
            - name: limits
              mountPath: /etc/sluice/limits
              readOnly: true
      volumes:
        - name: plug-in
          image:
            reference: registry.example.org/sluice-principal:1.0.0
        - name: identity
          secret:
            secretName: sluice-identity
        - name: limits
          configMap:
            name: kafka-limits
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 50Gi
---
# For StatefulSet streams/kafka: a node drain may evict only one of its 3 pods at a time, never a
# majority. [companions/disruption-budget]
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: kafka
  namespace: streams
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: kafka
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
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  name: kafka-headless
  namespace: streams
spec:
  host: kafka-headless.streams.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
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
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: kafka-limits
  namespace: streams
data:
  limits.properties: |
    # All accounts of the namespace share this.
    payments.producer_byte_rate = 10485760
    # This account has its own.
    payments/checkout.producer_byte_rate = 5242880
---
# All service accounts of a namespace, as the cluster lists them.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: default
  namespace: payments
  uid: 2f0b8a52-58c6-4a0e-9a39-0d5a3c6c1f10
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: checkout
  namespace: payments
  uid: 7d3c5c1e-0b1a-4a54-8a6d-6f2f4f6f7a11
