# Koperator in its own namespace, and a cluster that requires mTLS.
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
  name: kafka-operator-operator
  namespace: operators
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: kafka-operator
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kafka-operator
    spec:
      serviceAccountName: kafka-operator
      containers:
        - name: manager
          image: ghcr.io/banzaicloud/kafka-operator:v0.25.1
          command: [/manager]
          args:
            - --enable-leader-election
            - --cert-manager-namespace=cert-manager
            - --cert-manager-enabled=true
---
apiVersion: kafka.banzaicloud.io/v1beta1
kind: KafkaCluster
metadata:
  name: events
  namespace: streams
spec:
  headlessServiceEnabled: false
  clusterImage: ghcr.io/banzaicloud/kafka:2.13-3.4.1
  zkAddresses: ["zookeeper-client.streams:2181"]
  readOnlyConfig: |
    auto.create.topics.enable=false
  brokerConfigGroups:
    default:
      brokerAnnotations:
        proxy.istio.io/config: '{"holdApplicationUntilProxyStarts": true, "proxyMetadata": {"EXIT_ON_ZERO_ACTIVE_CONNECTIONS": "true"}}'
  brokers:
    - id: 0
      brokerConfigGroup: default
    - id: 1
      brokerConfigGroup: default
    - id: 2
      brokerConfigGroup: default
  listenersConfig:
    internalListeners:
      - type: plaintext
        name: internal
        containerPort: 29092
        usedForInnerBrokerCommunication: true
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  name: default
  namespace: streams
spec:
  mtls:
    mode: STRICT
