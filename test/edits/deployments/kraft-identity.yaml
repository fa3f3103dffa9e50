# Three KRaft nodes with mesh identity, and a Kafka Connect worker.
apiVersion: v1
kind: Namespace
metadata:
  name: events
  labels:
    istio-injection: enabled
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kafka
  namespace: events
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
      initContainers:
        - name: sluice-principal
          image: ghcr.io/sluice-dev/sluice:v0.1.0@sha256:5b5d3c6f2a1e4d7c8b9a0f1e2d3c4b5a69788796a5b4c3d2e1f00f1e2d3c4b5a
          args: [identity, plug-in, /opt/sluice]
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
            limits:
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: sluice-principal
              mountPath: /opt/sluice
      containers:
        - name: kafka
          image: apache/kafka:4.1.0@sha256:bff074a5d0051dbc0bbbcd25b045bb1fe84833ec0d3c7c965d1797dd289ec88f
          command: [/bin/sh, -c]
          args:
            - |
              export KAFKA_NODE_ID=${HOSTNAME##*-}
              export KAFKA_ADVERTISED_LISTENERS=CLIENTS://$HOSTNAME.kafka-headless.events.svc.cluster.local:9092,REPLICATION://$HOSTNAME.kafka-headless.events.svc.cluster.local:9094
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
              value: 0@kafka-0.kafka-headless.events.svc.cluster.local:9093,1@kafka-1.kafka-headless.events.svc.cluster.local:9093,2@kafka-2.kafka-headless.events.svc.cluster.local:9093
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
              value: spiffe://cluster.local/ns/events/sa/kafka
            - name: CLASSPATH
              value: /opt/sluice/sluice-principal.jar
            - name: KAFKA_AUTHORIZER_CLASS_NAME
              value: org.apache.kafka.metadata.authorizer.StandardAuthorizer
            - name: KAFKA_SUPER_USERS
              value: User:spiffe://cluster.local/ns/events/sa/kafka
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
            - name: sluice-principal
              mountPath: /opt/sluice
              readOnly: true
            - name: sluice-identity
              mountPath: /etc/sluice/identity
              readOnly: true
      volumes:
        - name: sluice-principal
          emptyDir:
            sizeLimit: 16Mi
        - name: sluice-identity
          secret:
            secretName: sluice-identity
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 50Gi
---
# For StatefulSet events/kafka: according to the manifests, only these service accounts need to
# connect. The policy is a dry run and denies nothing until the annotation istio.io/dry-run is
# removed. Sidecars read cluster.local as the mesh's trust domain; ambient mode needs the real one.
# [companions/client-policy]
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  name: kafka-clients
  namespace: events
  labels:
    app.kubernetes.io/managed-by: sluice
  annotations:
    istio.io/dry-run: 'true'
spec:
  selector:
    matchLabels:
      app: kafka
  action: DENY
  rules:
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/events/sa/connect
        - cluster.local/ns/events/sa/kafka
    to:
    - operation:
        ports:
        - '9092'
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/events/sa/kafka
    to:
    - operation:
        ports:
        - '9093'
        - '9094'
---
apiVersion: v1
kind: Service
metadata:
  name: kafka-headless
  namespace: events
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
  namespace: events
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
  namespace: events
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: kafka
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  name: kafka-headless
  namespace: events
spec:
  host: kafka-headless.events.svc.cluster.local
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  name: default
  namespace: events
spec:
  mtls:
    mode: STRICT
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: connect
  namespace: events
spec:
  replicas: 1
  selector:
    matchLabels:
      app: connect
  template:
    metadata:
      labels:
        app: connect
      annotations:
        proxy.istio.io/config: |
          holdApplicationUntilProxyStarts: true
          proxyMetadata:
            EXIT_ON_ZERO_ACTIVE_CONNECTIONS: "true"
    spec:
      enableServiceLinks: false
      serviceAccountName: connect
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: connect
          image: confluentinc/cp-kafka-connect:7.9.2@sha256:0d1ae3dee3e3f5f1f2ba7b9d0f8b2b0d3ee1e4cf2a9f2a0d6b8ce2a8b9ab51c4
          env:
            - name: KAFKA_HEAP_OPTS
              value: -XX:MaxRAMPercentage=50
            - name: CONNECT_BOOTSTRAP_SERVERS
              value: kafka:9092
            - name: CONNECT_GROUP_ID
              value: pipelines
            - name: CONNECT_CONFIG_STORAGE_TOPIC
              value: pipelines-configs
            - name: CONNECT_OFFSET_STORAGE_TOPIC
              value: pipelines-offsets
            - name: CONNECT_STATUS_STORAGE_TOPIC
              value: pipelines-status
            - name: CONNECT_KEY_CONVERTER
              value: org.apache.kafka.connect.json.JsonConverter
            - name: CONNECT_VALUE_CONVERTER
              value: org.apache.kafka.connect.json.JsonConverter
            - name: CONNECT_REST_ADVERTISED_HOST_NAME
              value: connect.events.svc.cluster.local
          ports:
            - name: http-rest
              containerPort: 8083
          readinessProbe:
            httpGet:
              path: /
              port: http-rest
          resources:
            requests:
              cpu: 500m
              memory: 2Gi
            limits:
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: connect
  namespace: events
spec:
  podSelector:
    matchLabels:
      app: connect
  ingress:
    - from:
        - podSelector: {}
---
apiVersion: v1
kind: Service
metadata:
  name: connect
  namespace: events
spec:
  selector:
    app: connect
  ports:
    - name: http-rest
      port: 8083
---
# The names of the workers, by which they forward requests to each other.
apiVersion: v1
kind: Service
metadata:
  name: connect-workers
  namespace: events
spec:
  clusterIP: None
  selector:
    app: connect
  ports:
    - name: http-workers
      port: 8083
      targetPort: http-rest
