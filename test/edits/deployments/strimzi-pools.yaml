# A cluster of Strimzi's with pools of controllers and brokers, which its resources describe
# down to the containers.
apiVersion: v1
kind: Namespace
metadata:
  name: streams
  labels:
    istio-injection: enabled
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata:
  name: controllers
  namespace: streams
  labels:
    strimzi.io/cluster: events
spec:
  replicas: 3
  roles: [controller]
  storage:
    type: jbod
    volumes:
      - id: 0
        type: persistent-claim
        size: 20Gi
        kraftMetadata: shared
  resources:
    limits:
      memory: 2Gi
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata:
  name: brokers
  namespace: streams
  labels:
    strimzi.io/cluster: events
spec:
  replicas: 4
  roles: [broker]
  storage:
    type: persistent-claim
    size: 500Gi
  jvmOptions:
    -Xms: 4g
    -Xmx: 4g
  resources:
    requests:
      cpu: "2"
      memory: 8Gi
    limits:
      memory: 8Gi
  template:
    pod:
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsUser: 1001
    kafkaContainer:
      securityContext:
        privileged: false
---
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata:
  name: events
  namespace: streams
spec:
  kafka:
    version: 4.1.0
    image: quay.io/strimzi/kafka:0.48.0-kafka-4.1.0
    listeners:
      - name: internal
        port: 9092
        type: internal
        tls: false
        authentication:
          type: scram-sha-512
    authorization:
      type: simple
    jmxOptions:
      authentication:
        type: password
    config:
      allow.everyone.if.no.acl.found: "false"
      ssl.enabled.protocols: TLSv1.3,TLSv1.2
      min.insync.replicas: 2
---
# For Kafka streams/events: a client whose proxy discovers headless Service events-kafka-brokers
# before its pods exist would keep sending plaintext and get connection resets.
# [companions/destination-rule]
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  name: events-kafka-brokers
  namespace: streams
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  host: events-kafka-brokers
  trafficPolicy:
    tls:
      mode: ISTIO_MUTUAL
---
# For Kafka streams/events: without it the proxy takes plaintext from anybody, and nobody knows who
# that is. What connects without a sidecar, such as a Prometheus, needs a port in portLevelMtls.
# Strimzi's operators may connect without mTLS on port 9090, 9091, 8443, where Strimzi checks their
# certificates. [companions/peer-authentication]
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  name: events-kafka
  namespace: streams
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  selector:
    matchLabels:
      strimzi.io/cluster: events
      strimzi.io/kind: Kafka
      strimzi.io/name: events-kafka
  mtls:
    mode: STRICT
  portLevelMtls:
    8443:
      mode: PERMISSIVE
    9090:
      mode: PERMISSIVE
    9091:
      mode: PERMISSIVE
