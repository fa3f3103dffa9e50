# A broker as it runs in a cluster, with the proxy that Istio has put in front of it.
apiVersion: v1
kind: Pod
metadata:
  name: kafka-0
  namespace: events
  labels:
    app: kafka
  annotations:
    sidecar.istio.io/status: '{"revision":"default"}'
    proxy.istio.io/config: '{"holdApplicationUntilProxyStarts": true, "proxyMetadata": {"EXIT_ON_ZERO_ACTIVE_CONNECTIONS": "true"}}'
spec:
  enableServiceLinks: false
  serviceAccountName: kafka
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 120
  hostname: kafka-0
  subdomain: kafka-headless
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    fsGroup: 1000
    seccompProfile:
      type: RuntimeDefault
  affinity:
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              app: kafka
  containers:
    - name: istio-proxy
      image: docker.io/istio/proxyv2:1.99.1
      args: [proxy, sidecar]
      env:
        - name: EXIT_ON_ZERO_ACTIVE_CONNECTIONS
          value: "true"
      lifecycle:
        postStart:
          exec:
            command: [pilot-agent, wait]
      resources:
        requests:
          cpu: 100m
          memory: 128Mi
        limits:
          memory: 1Gi
    - name: kafka
      image: apache/kafka:3.9.1@sha256:89a8b5c0d2b5c4a9c35c51a7b8c6d9f0e1a2b3c4d5e6f708192a3b4c5d6e7f80
      env:
        - name: KAFKA_BROKER_ID
          value: "0"
        - name: KAFKA_ZOOKEEPER_CONNECT
          value: zookeeper.events.svc.cluster.local:2181
        - name: KAFKA_LISTENERS
          value: CLIENTS://:9092
        - name: KAFKA_ADVERTISED_LISTENERS
          value: CLIENTS://kafka-0.kafka-headless.events.svc.cluster.local:9092
        - name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP
          value: CLIENTS:SASL_PLAINTEXT
        - name: KAFKA_INTER_BROKER_LISTENER_NAME
          value: CLIENTS
        - name: KAFKA_SASL_ENABLED_MECHANISMS
          value: SCRAM-SHA-512
        - name: KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL
          value: SCRAM-SHA-512
        - name: KAFKA_OPTS
          value: -Djava.security.auth.login.config=/etc/kafka/secrets/jaas.conf
        - name: KAFKA_AUTHORIZER_CLASS_NAME
          value: kafka.security.authorizer.AclAuthorizer
        - name: KAFKA_SUPER_USERS
          value: User:kafka
        - name: KAFKA_LOG_DIRS
          value: /var/lib/kafka/data/logs
      ports:
        - name: tcp-clients
          containerPort: 9092
      readinessProbe:
        httpGet:
          path: /app-health/kafka/readyz
          port: 15020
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
        - name: jaas
          mountPath: /etc/kafka/secrets
          readOnly: true
  volumes:
    - name: data
      persistentVolumeClaim:
        claimName: data-kafka-0
    - name: jaas
      secret:
        secretName: kafka-jaas
---
# For Pod events/kafka-0: without it, the proxy accepts unauthenticated plaintext from any client. A
# client outside the mesh, such as Prometheus, needs its port in portLevelMtls.
# [companions/peer-authentication]
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  name: kafka-0
  namespace: events
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  selector:
    matchLabels:
      app: kafka
  mtls:
    mode: STRICT
