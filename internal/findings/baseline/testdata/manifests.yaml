{apiVersion: v1, kind: Namespace, metadata: {name: events, labels: {istio-injection: enabled}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {istio-injection: enabled}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka, namespace: events}
spec:
  serviceName: kafka
  replicas: 1
  selector: {matchLabels: {app: kafka}}
  template:
    metadata:
      labels: {app: kafka}
      annotations: {}
    spec:
      terminationGracePeriodSeconds: 10
      tolerations: [{key: spot, operator: Exists}, {key: zone, value: a}]
      containers:
        - name: kafka
          image: apache/kafka:4.1.0
          securityContext: {capabilities: {add: [SYS_ADMIN, NET_ADMIN]}}
          env:
            - {name: KAFKA_PROCESS_ROLES, value: broker}
            - {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092"}
            - {name: KAFKA_ADVERTISED_LISTENERS, value: "PLAINTEXT://kafka-0.kafka.events.svc:9092"}
            - {name: KAFKA_SSL_KEY_PASSWORD, value: not-a-secret}
---
apiVersion: v1
kind: Service
metadata: {name: kafka, namespace: events}
spec: {clusterIP: None, selector: {app: kafka}, ports: [{name: tcp-kafka, port: 9092}]}
---
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: clients, namespace: events}
spec:
  selector: {matchLabels: {app: kafka}}
  rules: [{from: [{source: {principals: [cluster.local/ns/events/sa/default, cluster.local/ns/shop/sa/mail]}}]}]
---
apiVersion: v1
kind: Pod
metadata: {name: cart, namespace: shop}
spec: {serviceAccountName: cart, containers: [{name: app, image: example.com/app:1, env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "kafka.events:9092"}]}]}
---
apiVersion: v1
kind: Pod
metadata: {name: checkout, namespace: shop}
spec: {serviceAccountName: checkout, containers: [{name: app, image: example.com/app:1, env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "kafka.events:9092"}]}]}
---
apiVersion: v1
kind: Pod
metadata: {name: mail, namespace: shop}
spec: {serviceAccountName: mail, containers: [{name: app, image: example.com/app:1, env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "kafka.events:9092"}]}]}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaUser
metadata: {name: janitor, namespace: events, labels: {strimzi.io/cluster: main}}
spec:
  authentication: {type: tls}
  authorization:
    type: simple
    acls:
      - {resource: {type: topic, name: "*"}, operations: [Write, Alter]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: acls, namespace: tools}
spec:
  template:
    spec:
      containers:
        - name: acls
          image: apache/kafka:4.1.0
          command: [sh, -c, "kafka-acls.sh --bootstrap-server kafka.example.com:9092 --add --allow-principal User:ops --operation Delete --topic '*'"]
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata: {name: kafka, namespace: events}
spec:
  configPatches:
    - applyTo: NETWORK_FILTER
      patch:
        operation: INSERT_FIRST
        value:
          name: envoy.filters.network.kafka_broker
          typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.network.kafka_broker.v3.KafkaBroker}
