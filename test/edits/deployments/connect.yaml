# Three Kafka Connect workers from Confluent's image, in a namespace that enforces
# the restricted Pod Security Standard, which Istio's CNI plugin makes possible.
apiVersion: v1
kind: Namespace
metadata:
  name: pipelines
  labels:
    istio-injection: enabled
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: connect
  namespace: pipelines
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
              value: kafka.events.svc.cluster.local:9092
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
              value: connect.pipelines.svc.cluster.local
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
apiVersion: v1
kind: Service
metadata:
  name: connect
  namespace: pipelines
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
  namespace: pipelines
spec:
  clusterIP: None
  selector:
    app: connect
  ports:
    - name: http-workers
      port: 8083
      targetPort: http-rest
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  name: default
  namespace: pipelines
spec:
  mtls:
    mode: STRICT
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: connect
  namespace: pipelines
spec:
  podSelector:
    matchLabels:
      app: connect
  ingress:
    - from:
        - podSelector: {}
