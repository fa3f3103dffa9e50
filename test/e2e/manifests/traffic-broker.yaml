# A cluster of one broker: either with mesh identity, or without a sidecar and with a governing
# Service that is not headless.
apiVersion: v1
kind: Service
metadata: {name: {{.Name}}}
spec:
  {{- if .Identity }}
  clusterIP: None
  {{- end }}
  publishNotReadyAddresses: true
  selector: {app: {{.Name}}}
  ports:
    - {name: tcp-clients, port: 9092}
    - {name: tcp-controller, port: 9093}
    - {name: tcp-internal, port: 9094}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: {{.Name}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: {{.Name}}}
spec:
  serviceName: {{.Name}}
  replicas: 1
  selector: {matchLabels: {app: {{.Name}}}}
  template:
    metadata:
      labels: {app: {{.Name}}, sidecar.istio.io/inject: "{{.Identity}}"}
      {{- if .Identity }}
      annotations: {sluice.dev/principal-builder: enforce}
      {{- end }}
    spec:
      serviceAccountName: {{.Name}}
      enableServiceLinks: false
      terminationGracePeriodSeconds: 1
      containers:
        - name: kafka
          image: apache/kafka:{{.Version}}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: KAFKA_NODE_ID, value: "0"}
            - {name: KAFKA_HEAP_OPTS, value: -Xmx256M}
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
            - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: INTERNAL}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@{{.Name}}-0.{{.Name}}.{{.Namespace}}.svc.cluster.local:9093"}
            - {name: KAFKA_BROKER_SESSION_TIMEOUT_MS, value: "600000"}
            - {name: KAFKA_INITIAL_BROKER_REGISTRATION_TIMEOUT_MS, value: "600000"}
            - {name: KAFKA_LISTENERS, value: "CLIENTS://:9092,CONTROLLER://:9093,INTERNAL://:9094"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT"}
            - name: KAFKA_ADVERTISED_LISTENERS
              value: "CLIENTS://$(POD_NAME).{{.Name}}.{{.Namespace}}.svc.cluster.local:9092,INTERNAL://$(POD_NAME).{{.Name}}.{{.Namespace}}.svc.cluster.local:9094"
          resources: {requests: {cpu: 50m, memory: 256Mi}}
