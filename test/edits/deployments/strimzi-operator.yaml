# Strimzi's operator in its own namespace, and a cluster that requires mTLS.
apiVersion: v1
kind: Namespace
metadata:
  name: operators
  labels:
    istio-injection: enabled
---
apiVersion: v1
kind: Namespace
metadata:
  name: streams
  labels:
    istio-injection: enabled
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: strimzi-cluster-operator
  namespace: operators
spec:
  selector:
    matchLabels:
      name: strimzi-cluster-operator
  template:
    metadata:
      labels:
        name: strimzi-cluster-operator
        strimzi.io/kind: cluster-operator
    spec:
      serviceAccountName: strimzi-cluster-operator
      containers:
        - name: strimzi-cluster-operator
          image: quay.io/strimzi/operator:0.49.0
          args: [/opt/strimzi/bin/cluster_operator_run.sh]
          env:
            - name: STRIMZI_NAMESPACE
              value: streams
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
    authorization:
      type: simple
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
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  name: events-kafka-clients
  namespace: streams
  labels:
    app.kubernetes.io/managed-by: sluice
spec:
  selector:
    matchLabels:
      strimzi.io/cluster: events
      strimzi.io/kind: Kafka
      strimzi.io/name: events-kafka
  action: DENY
  rules:
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/operators/sa/strimzi-cluster-operator
        - cluster.local/ns/streams/sa/events-kafka
    to:
    - operation:
        ports:
        - '8443'
        - '9090'
        - '9091'
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  name: default
  namespace: streams
spec:
  mtls:
    mode: STRICT
