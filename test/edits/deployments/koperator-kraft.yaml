# A Koperator cluster with separate controllers, an authorizer and an external listener.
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
  namespace: streams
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
          image: ghcr.io/adobe/koperator:0.29.0
          command: [/manager]
          args: [--enable-leader-election, --cert-manager-namespace=cert-manager, --namespaces=streams]
---
apiVersion: kafka.banzaicloud.io/v1beta1
kind: KafkaCluster
metadata:
  name: events
  namespace: streams
spec:
  kRaft: true
  headlessServiceEnabled: false
  clusterImage: ghcr.io/adobe/koperator/kafka:2.13-3.9.2
  readOnlyConfig: |
    auto.create.topics.enable=false
    authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
  cruiseControlConfig:
    serviceAccountName: events-cruise-control
  brokerConfigGroups:
    brokers:
      processRoles: [broker]
      serviceAccountName: events
      brokerAnnotations:
        proxy.istio.io/config: '{"holdApplicationUntilProxyStarts": true, "proxyMetadata": {"EXIT_ON_ZERO_ACTIVE_CONNECTIONS": "true"}}'
    controllers:
      processRoles: [controller]
      serviceAccountName: events
      brokerAnnotations:
        proxy.istio.io/config: '{"holdApplicationUntilProxyStarts": true, "proxyMetadata": {"EXIT_ON_ZERO_ACTIVE_CONNECTIONS": "true"}}'
        sidecar.istio.io/rewriteAppHTTPProbers: "false"
  brokers:
    - {id: 0, brokerConfigGroup: brokers}
    - {id: 1, brokerConfigGroup: brokers}
    - {id: 2, brokerConfigGroup: brokers}
    - {id: 10, brokerConfigGroup: controllers}
    - {id: 11, brokerConfigGroup: controllers}
    - {id: 12, brokerConfigGroup: controllers}
  listenersConfig:
    sslSecrets: {tlsSecretName: events-ca, create: true}
    internalListeners:
      - {name: internal, type: ssl, containerPort: 29092, usedForInnerBrokerCommunication: true}
      - {name: controller, type: ssl, containerPort: 29093, usedForControllerCommunication: true}
      - {name: clients, type: ssl, containerPort: 9092}
    externalListeners:
      - {name: partners, type: ssl, containerPort: 9094, externalStartingPort: 19090}
---
# For KafkaCluster streams/events: according to the manifests, only these service accounts need to
# connect. The policy is a dry run and denies nothing until the annotation istio.io/dry-run is
# removed. Sidecars read cluster.local as the mesh's trust domain; ambient mode needs the real one.
# [companions/client-policy]
# Not covered: port 9020: it serves metrics, whose readers are unknown
# Not covered: port 9092: no workload in the manifests refers to its address
# Not covered: port 9094: external listener partners exposes it outside the cluster, where clients have no service account
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata:
  name: events-kafka-clients
  namespace: streams
  labels:
    app.kubernetes.io/managed-by: sluice
  annotations:
    istio.io/dry-run: 'true'
spec:
  selector:
    matchLabels:
      app: kafka
      kafka_cr: events
  action: DENY
  rules:
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/streams/sa/events
        - cluster.local/ns/streams/sa/events-cruise-control
        - cluster.local/ns/streams/sa/kafka-operator
    to:
    - operation:
        ports:
        - '29092'
  - from:
    - source:
        notPrincipals:
        - cluster.local/ns/streams/sa/events
    to:
    - operation:
        ports:
        - '29093'
---
# For KafkaCluster streams/events: without it, the proxy accepts unauthenticated plaintext from any
# client. A client outside the mesh, such as Prometheus, needs its port in portLevelMtls. The
# exceptions are for clients outside the cluster, which use the server's own TLS.
# [companions/peer-authentication]
# Not covered: port 9094: external listener partners exposes it outside the cluster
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
      app: kafka
      kafka_cr: events
  mtls:
    mode: STRICT
  portLevelMtls:
    "9094":
      mode: PERMISSIVE
