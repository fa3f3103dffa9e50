# Two brokers with one listener for each protocol and each kind of advertised address. The nodes'
# own traffic bypasses the sidecars, and their timeouts are long, so that no scenario breaks the quorum.
apiVersion: v1
kind: Service
metadata: {name: kafka}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: kafka}
  ports:
    - {name: tcp-internal, port: 9098}
    - {name: tcp-controller, port: 9099}
    - {name: tcp-clients, port: 9100}
    - {name: tcp-sasl, port: 9101}
    - {name: tcp-scram, port: 9102}
    - {name: tcp-encrypted, port: 9103}
    - {name: tcp-short, port: 9106}
    - {name: tcp-listed, port: 9109}
    - {name: tcp-bypass, port: 9112}
---
{{- range $i := 2 }}
apiVersion: v1
kind: Service
metadata: {name: kafka-{{$i}}}
spec:
  selector: {statefulset.kubernetes.io/pod-name: kafka-{{$i}}}
  ports:
    - {name: tcp-each, port: 9107}
---
apiVersion: v1
kind: Service
metadata: {name: kafka-{{$i}}-external}
spec:
  type: NodePort
  selector: {statefulset.kubernetes.io/pod-name: kafka-{{$i}}}
  ports:
    - {name: tcp-external, port: 9113, nodePort: 3190{{$i}}}
    - {name: tcp-routed, port: 9114}
---
{{- end }}
# kafka-1 has no such Service.
apiVersion: v1
kind: Service
metadata: {name: kafka-0-direct}
spec:
  selector: {statefulset.kubernetes.io/pod-name: kafka-0}
  ports:
    - {name: tcp-direct, port: 9108}
---
apiVersion: v1
kind: Service
metadata: {name: shared}
spec:
  selector: {app: kafka}
  ports:
    - {name: tcp-shared, port: 9111}
    - {name: tcp-routed, port: 9114}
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
      annotations:
        traffic.sidecar.istio.io/excludeInboundPorts: "9098,9099,9112"
        traffic.sidecar.istio.io/excludeOutboundPorts: "9098,9099"
    spec:
      enableServiceLinks: false
      terminationGracePeriodSeconds: 1
      containers:
        - name: kafka
          image: apache/kafka:{{.Version}}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: KAFKA_NODE_ID, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
            - {name: KAFKA_HEAP_OPTS, value: -Xmx320M}
            - {name: KAFKA_NUM_NETWORK_THREADS, value: "1"}
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
            - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: INTERNAL}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@kafka-0.kafka.{{.Namespace}}.svc.cluster.local:9099,1@kafka-1.kafka.{{.Namespace}}.svc.cluster.local:9099"}
            - {name: KAFKA_CONTROLLER_QUORUM_FETCH_TIMEOUT_MS, value: "10000"}
            - {name: KAFKA_BROKER_SESSION_TIMEOUT_MS, value: "600000"}
            - {name: KAFKA_INITIAL_BROKER_REGISTRATION_TIMEOUT_MS, value: "600000"}
            - name: KAFKA_LISTENERS
              value: "INTERNAL://:9098,CONTROLLER://:9099,CLIENTS://:9100,SASL://:9101,SCRAM://:9102,ENCRYPTED://:9103,\
                LOCAL://:9105,SHORT://:9106,EACH://:9107,DIRECT://:9108,LISTED://:9109,UNLISTED://:9110,SHARED://:9111,\
                BYPASS://:9112,EXTERNAL://:9113,ROUTED://:9114"
            - name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP
              value: "INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENTS:PLAINTEXT,SASL:SASL_PLAINTEXT,SCRAM:SASL_SSL,ENCRYPTED:SSL,\
                LOCAL:PLAINTEXT,SHORT:PLAINTEXT,EACH:PLAINTEXT,DIRECT:PLAINTEXT,LISTED:PLAINTEXT,UNLISTED:PLAINTEXT,SHARED:PLAINTEXT,\
                BYPASS:PLAINTEXT,EXTERNAL:PLAINTEXT,ROUTED:PLAINTEXT"
            - name: KAFKA_ADVERTISED_LISTENERS
              value: "INTERNAL://$(POD_NAME).kafka.{{.Namespace}}.svc.cluster.local:9098,\
                CONTROLLER://$(POD_NAME).kafka.{{.Namespace}}.svc.cluster.local:9099,\
                CLIENTS://$(POD_NAME).kafka.{{.Namespace}}.svc.cluster.local:9100,\
                SASL://$(POD_NAME).kafka.{{.Namespace}}.svc.cluster.local:9101,\
                SCRAM://$(POD_NAME).kafka.{{.Namespace}}.svc.cluster.local:9102,\
                ENCRYPTED://$(POD_NAME).kafka.{{.Namespace}}.svc.cluster.local:9103,\
                LOCAL://localhost:9105,\
                SHORT://$(POD_NAME).kafka:9106,\
                EACH://$(POD_NAME).{{.Namespace}}.svc.cluster.local:9107,\
                DIRECT://$(POD_NAME)-direct.{{.Namespace}}.svc.cluster.local:9108,\
                LISTED://$(POD_IP):9109,\
                UNLISTED://$(POD_IP):9110,\
                SHARED://shared.{{.Namespace}}.svc.cluster.local:9111,\
                BYPASS://$(POD_NAME).kafka.{{.Namespace}}.svc.cluster.local:9112,\
                EXTERNAL://$(POD_NAME).brokers.example.com:3190$(KAFKA_NODE_ID),\
                ROUTED://gateway.brokers.example.com:3191$(KAFKA_NODE_ID)"
            - {name: KAFKA_LISTENER_NAME_SASL_SASL_ENABLED_MECHANISMS, value: PLAIN}
            - name: KAFKA_LISTENER_NAME_SASL_PLAIN_SASL_JAAS_CONFIG
              value: org.apache.kafka.common.security.plain.PlainLoginModule required user_{{.User}}="{{.Password}}";
            - {name: KAFKA_LISTENER_NAME_SCRAM_SASL_ENABLED_MECHANISMS, value: SCRAM-SHA-512}
            - name: KAFKA_LISTENER_NAME_SCRAM_SCRAM___SHA___512_SASL_JAAS_CONFIG
              value: org.apache.kafka.common.security.scram.ScramLoginModule required;
            - {name: KAFKA_SSL_KEYSTORE_TYPE, value: PEM}
            - {name: KAFKA_SSL_KEYSTORE_LOCATION, value: /certificates/pair.pem}
          ports:
            - {name: clients, containerPort: 9100}
            - {name: each, containerPort: 9107}
          resources: {requests: {cpu: 50m, memory: 256Mi}}
          volumeMounts: [{name: certificates, mountPath: /certificates}]
      volumes: [{name: certificates, secret: {secretName: certificates}}]
