# Findings that releases identified by a sentence. sentences-78f4d595.json has them as 0.3 reported them.
{apiVersion: v1, kind: Namespace, metadata: {name: bus, labels: {istio-injection: enabled}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: locked, labels: {istio-injection: enabled, pod-security.kubernetes.io/enforce: restricted}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: pay, labels: {istio.io/dataplane-mode: ambient}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: istio, namespace: istio-system}, data: {mesh: "trustDomain: corp.test"}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: gate, namespace: bus}, spec: {gatewayClassName: istio-waypoint, listeners: [{name: mesh, port: 15008, protocol: HBONE}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: front, namespace: bus, labels: {istio.io/use-waypoint: gate}}, spec: {selector: {app: first}, ports: [{name: tcp, port: 9092}]}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: delegate, namespace: bus}
rules: [{apiGroups: [kafka.sluice.dev], resources: [clusters], verbs: [grant]}]
---
{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: open, namespace: bus, annotations: {strimzi.io/internal-cluster-security: '{"encryption":{"type":"none"},"authentication":{"type":"none"}}'}}, spec: {kafka: {replicas: 1, listeners: [{name: plain, port: 9092, type: internal, tls: false}]}}}
---
{apiVersion: v1, kind: Service, metadata: {name: first, namespace: bus}, spec: {clusterIP: None, selector: {app: first}, ports: [{name: tcp-a, port: 9092}, {name: tcp-b, port: 9093}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: first, namespace: bus}
spec:
  serviceName: first
  selector: {matchLabels: {app: first}}
  template:
    metadata: {labels: {app: first}, annotations: {sluice.dev/principal-builder: enforce}}
    spec:
      serviceAccountName: first
      containers:
        - name: kafka
          image: apache/kafka:4.1.0
          env:
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_LISTENERS, value: "APPS://:9092,QUORUM://:9093"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "APPS:PLAINTEXT,QUORUM:PLAINTEXT"}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: QUORUM}
            - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: APPS}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@first-0.first:9093"}
            - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
---
{apiVersion: v1, kind: Service, metadata: {name: second, namespace: bus}, spec: {clusterIP: None, selector: {app: second}, ports: [{name: tcp-a, port: 9092}, {name: tcp-b, port: 9093}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: second, namespace: bus}
spec:
  serviceName: second
  selector: {matchLabels: {app: second}}
  template:
    metadata: {labels: {app: second}, annotations: {sluice.dev/principal-builder: enforce}}
    spec:
      serviceAccountName: second
      containers:
        - name: kafka
          image: apache/kafka:4.1.0
          env:
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_LISTENERS, value: "APPS://:9092,QUORUM://:9093"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "APPS:PLAINTEXT,QUORUM:PLAINTEXT"}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: QUORUM}
            - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: APPS}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@first-0.first:9093"}
            - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
---
{apiVersion: v1, kind: Service, metadata: {name: bypass, namespace: bus}, spec: {clusterIP: None, selector: {app: bypass}, ports: [{name: tcp-a, port: 9092}, {name: tcp-b, port: 9093}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: bypass, namespace: bus}
spec:
  serviceName: bypass
  selector: {matchLabels: {app: bypass}}
  template:
    metadata: {labels: {app: bypass}, annotations: {sluice.dev/principal-builder: enforce, traffic.sidecar.istio.io/excludeInboundPorts: "9093"}}
    spec:
      serviceAccountName: bypass
      containers:
        - name: kafka
          image: apache/kafka:4.1.0
          env:
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_LISTENERS, value: "APPS://:9092,QUORUM://:9093"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "APPS:PLAINTEXT,QUORUM:PLAINTEXT"}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: QUORUM}
            - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: APPS}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@bypass-0.bypass:9093"}
            - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
---
{apiVersion: v1, kind: Service, metadata: {name: moving, namespace: locked}, spec: {clusterIP: None, selector: {app: moving}, ports: [{name: tcp-a, port: 9092}, {name: tcp-b, port: 9093}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: moving, namespace: locked}
spec:
  serviceName: moving
  selector: {matchLabels: {app: moving}}
  template:
    metadata: {labels: {app: moving}, annotations: {sluice.dev/principal-builder: enforce, sluice.dev/identity-phase: moving}}
    spec:
      serviceAccountName: moving
      containers:
        - name: kafka
          image: apache/kafka:4.1.0
          env:
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_LISTENERS, value: "APPS://:9092,QUORUM://:9093"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "APPS:PLAINTEXT,QUORUM:PLAINTEXT"}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: QUORUM}
            - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: APPS}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@moving-0.moving:9093"}
            - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
---
{apiVersion: v1, kind: Service, metadata: {name: foreign, namespace: bus}, spec: {clusterIP: None, selector: {app: foreign}, ports: [{name: tcp-a, port: 9092}, {name: tcp-b, port: 9093}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: foreign, namespace: bus}
spec:
  serviceName: foreign
  selector: {matchLabels: {app: foreign}}
  template:
    metadata: {labels: {app: foreign}, annotations: {sluice.dev/principal-builder: enforce}}
    spec:
      serviceAccountName: foreign
      containers:
        - name: kafka
          image: apache/kafka:4.1.0
          env:
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_LISTENERS, value: "APPS://:9092,QUORUM://:9093"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "APPS:PLAINTEXT,QUORUM:PLAINTEXT"}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: QUORUM}
            - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: APPS}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@foreign-0.foreign:9093"}
            - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
            - {name: KAFKA_SLUICE_IDENTITY_TRUST_DOMAINS, value: "other.test"}
            - {name: KAFKA_SLUICE_CLIENTS_LIMITS, value: "pay/billing speed=1"}
---
{apiVersion: v1, kind: Service, metadata: {name: moved, namespace: bus}, spec: {clusterIP: None, selector: {app: moved}, ports: [{name: tcp-a, port: 9092}, {name: tcp-b, port: 9093}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: moved, namespace: bus}
spec:
  serviceName: moved
  selector: {matchLabels: {app: moved}}
  template:
    metadata: {labels: {app: moved, sidecar.istio.io/inject: "false"}, annotations: {sluice.dev/principal-builder: enforce, sluice.dev/identity-phase: moved}}
    spec:
      serviceAccountName: moved
      containers:
        - name: kafka
          image: apache/kafka:4.1.0
          env:
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_LISTENERS, value: "APPS://:9092,QUORUM://:9093"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "APPS:PLAINTEXT,QUORUM:PLAINTEXT"}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: QUORUM}
            - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: APPS}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@moved-0.moved:9093"}
            - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
