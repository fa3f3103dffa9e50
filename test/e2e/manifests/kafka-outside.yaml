# Two brokers with a certificate, and an ingress gateway that a Gateway in this namespace selects
# by label.
apiVersion: v1
kind: Service
metadata: {name: kafka}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: kafka}
  ports:
    - {name: tcp-clients, port: 9092}
    - {name: tcp-controller, port: 9093}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka}
spec:
  serviceName: kafka
  replicas: 2
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: kafka}}
  template:
    metadata:
      labels: {app: kafka}
      annotations: {sluice.dev/expose: "{{.Address}}"}
    spec:
      enableServiceLinks: false
      terminationGracePeriodSeconds: 5
      containers:
        - name: kafka
          image: apache/kafka:{{.Version}}
          command: [/bin/sh, -c]
          args:
            - |
              export KAFKA_NODE_ID=${HOSTNAME##*-}
              exec /etc/kafka/docker/run
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: CLUSTER_ID, value: c2x1aWNlLWUyZS1jbHVzdA}
            - {name: KAFKA_HEAP_OPTS, value: -Xmx320M}
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
            - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: CLIENTS}
            - {name: KAFKA_LISTENERS, value: "CLIENTS://:9092,CONTROLLER://:9093"}
            - {name: KAFKA_ADVERTISED_LISTENERS, value: "CLIENTS://$(POD_NAME).kafka.{{.Namespace}}.svc.cluster.local:9092"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT"}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@kafka-0.kafka.{{.Namespace}}.svc.cluster.local:9093,1@kafka-1.kafka.{{.Namespace}}.svc.cluster.local:9093"}
            - {name: KAFKA_INITIAL_BROKER_REGISTRATION_TIMEOUT_MS, value: "600000"}
            - {name: KAFKA_SSL_KEYSTORE_TYPE, value: PEM}
            - {name: KAFKA_SSL_KEYSTORE_LOCATION, value: /certificates/pair.pem}
            - {name: KAFKA_SSL_TRUSTSTORE_TYPE, value: PEM}
            - {name: KAFKA_SSL_TRUSTSTORE_LOCATION, value: /certificates/ca.pem}
            - {name: KAFKA_SSL_CLIENT_AUTH, value: required}
          ports:
            - {name: tcp-clients, containerPort: 9092}
            - {name: tcp-controller, containerPort: 9093}
          resources: {requests: {cpu: 50m, memory: 256Mi}}
          volumeMounts: [{name: certificates, mountPath: /certificates}]
      volumes: [{name: certificates, secret: {secretName: certificates}}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: gateway}
---
apiVersion: v1
kind: Service
metadata: {name: gateway}
spec:
  selector: {istio: "{{.Namespace}}"}
  ports:
    - {name: tls-kafka, port: {{.Port}}}
---
apiVersion: v1
kind: Pod
metadata:
  name: gateway
  labels: {istio: "{{.Namespace}}", sidecar.istio.io/inject: "true"}
  annotations: {inject.istio.io/templates: gateway}
spec:
  serviceAccountName: gateway
  terminationGracePeriodSeconds: 1
  containers:
    - {name: istio-proxy, image: auto, imagePullPolicy: IfNotPresent} # which "auto" would have pulled
{{- if .ByHand }}
---
# The naive setup: the gateway routes to the existing listener.
apiVersion: v1
kind: Service
metadata: {name: clients}
spec:
  selector: {app: kafka}
  ports:
    - {name: tcp-clients, port: 9092}
---
apiVersion: networking.istio.io/v1
kind: Gateway
metadata: {name: kafka}
spec:
  selector: {istio: "{{.Namespace}}"}
  servers:
    - port: {number: {{.Port}}, name: tcp-kafka, protocol: TCP}
      hosts: ["*"]
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: kafka}
spec:
  hosts: ["*"]
  gateways: [kafka]
  tcp:
    - route: [{destination: {host: clients, port: {number: 9092}}}]
{{- end }}
