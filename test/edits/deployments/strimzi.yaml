# A cluster of Strimzi's with an authorizer, a user and a topic.
apiVersion: v1
kind: Namespace
metadata:
  name: streams
  labels:
    istio-injection: enabled
---
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata:
  name: events
  namespace: streams
spec:
  kafka:
    version: 4.1.0
    listeners:
      - name: internal
        port: 9092
        type: internal
        tls: false
        authentication:
          type: scram-sha-512
      - name: external
        port: 9094
        type: loadbalancer
        tls: true
        authentication:
          type: tls
    authorization:
      type: simple
      superUsers:
        - CN=administrator
        - spiffe://cluster.local/ns/streams/sa/console
  entityOperator:
    topicOperator: {}
    userOperator: {}
    template:
      userOperatorContainer:
        env:
          - name: STRIMZI_LOG_LEVEL
            value: WARN
          - name: STRIMZI_IGNORED_USERS_PATTERN
            value: spiffe://.*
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
# certificates. The exceptions are for clients outside of the cluster, which reach TLS of the
# server's own. [companions/peer-authentication]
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
    9094:
      mode: PERMISSIVE
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata:
  name: checkout
  namespace: streams
  labels:
    strimzi.io/cluster: events
spec:
  authentication:
    type: scram-sha-512
  authorization:
    type: simple
    acls:
      - resource:
          type: topic
          name: orders.
          patternType: prefix
        operations: [Read, Describe]
      - resource:
          type: topic
          name: checkout.results
        operations: [Write]
        host: "*"
      - resource:
          type: group
          name: checkout
        operations: [Read]
      - resource:
          type: transactionalId
          name: checkout
        operations:
          - Write
          - Describe
      - resource:
          type: cluster
        operations: [IdempotentWrite]
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaTopic
metadata:
  name: checkout.results
  namespace: streams
  labels:
    strimzi.io/cluster: events
spec:
  partitions: 12
  replicas: 3
