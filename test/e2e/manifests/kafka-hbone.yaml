# One node whose classic sidecar accepts HBONE. Port 9098 never has mesh identity.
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
    - {name: tcp-internal, port: 9094}
    - {name: tcp-plain, port: 9098}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka}
spec:
  serviceName: kafka
  selector: {matchLabels: {app: kafka}}
  template:
    metadata:
      labels:
        app: kafka
        {{- if not .Identity }}
        sluice.dev/close-idle-tunnels: "false"
        {{- end }}
      annotations:
        {{- if .Identity }}
        sluice.dev/principal-builder: enforce
        {{- end }}
        sidecar.istio.io/nativeSidecar: "false"
        # After a listener update, Envoy closes the affected connections once drainDuration has passed.
        proxy.istio.io/config: |
          drainDuration: 5s
          proxyMetadata:
            ISTIO_META_ENABLE_HBONE: "true"
            PEER_METADATA_DISCOVERY: "false"
    spec:
      serviceAccountName: kafka
      enableServiceLinks: false
      # Longer than the tests wait, so that they never mistake a kill for an exit.
      terminationGracePeriodSeconds: 900
      containers:
        - name: kafka
          image: apache/kafka:{{.Version}}
          env:
            - {name: CLUSTER_ID, value: c2x1aWNlLWUyZS1jbHVzdA}
            - {name: KAFKA_HEAP_OPTS, value: -Xmx320M}
            - {name: KAFKA_NODE_ID, value: "0"}
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
            - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: INTERNAL}
            - {name: KAFKA_LISTENERS, value: "CLIENTS://:9092,CONTROLLER://:9093,INTERNAL://:9094,PLAIN://:9098"}
            - {name: KAFKA_ADVERTISED_LISTENERS, value: "CLIENTS://{{.Host}}:9092,INTERNAL://{{.Host}}:9094"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT,PLAIN:PLAINTEXT"}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@{{.Host}}:9093"}
            {{- if .Identity }}
            - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
            - {name: KAFKA_LOG4J_LOGGERS, value: kafka.authorizer.logger=DEBUG}
            {{- end }}
            - {name: KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR, value: "1"}
            - {name: KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS, value: "2"}
            - {name: KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR, value: "1"}
            - {name: KAFKA_TRANSACTION_STATE_LOG_NUM_PARTITIONS, value: "2"}
            - {name: KAFKA_TRANSACTION_STATE_LOG_MIN_ISR, value: "1"}
            - {name: KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS, value: "0"}
          resources: {requests: {cpu: 50m, memory: 256Mi}}
