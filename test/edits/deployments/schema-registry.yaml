# Two instances of Schema Registry, of which one is the leader.
apiVersion: v1
kind: Namespace
metadata:
  name: schemas
  labels:
    istio-injection: enabled
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: schema-registry
  namespace: schemas
spec:
  serviceName: schema-registry-headless
  replicas: 2
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: schema-registry
  template:
    metadata:
      labels:
        app: schema-registry
      annotations:
        proxy.istio.io/config: |
          holdApplicationUntilProxyStarts: true
    spec:
      enableServiceLinks: false
      serviceAccountName: schema-registry
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: schema-registry
          image: confluentinc/cp-schema-registry:7.9.2@sha256:1f0e9d8c7b6a5f4e3d2c1b0a9f8e7d6c5b4a3f2e1d0c9b8a7f6e5d4c3b2a1f0e
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: SCHEMA_REGISTRY_HOST_NAME
              value: $(POD_NAME).schema-registry-headless.schemas.svc.cluster.local
            - name: SCHEMA_REGISTRY_LISTENERS
              value: http://0.0.0.0:8081
            - name: SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS
              value: PLAINTEXT://kafka.events.svc.cluster.local:9092
          ports:
            - name: http-rest
              containerPort: 8081
          readinessProbe:
            tcpSocket:
              port: http-rest
          resources:
            requests:
              cpu: 250m
              memory: 1Gi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
---
apiVersion: v1
kind: Service
metadata:
  name: schema-registry-headless
  namespace: schemas
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: schema-registry
  ports:
    - name: http-rest
      port: 8081
---
apiVersion: v1
kind: Service
metadata:
  name: schema-registry
  namespace: schemas
spec:
  selector:
    app: schema-registry
  ports:
    - name: http-rest
      port: 8081
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  name: default
  namespace: schemas
spec:
  mtls:
    mode: STRICT
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: schema-registry
  namespace: schemas
spec:
  podSelector:
    matchLabels:
      app: schema-registry
  ingress:
    - from:
        - podSelector: {}
