# Kafka with an authorizer and no super user, so that every request without mesh identity is
# denied.
{{- if .Separate }}
apiVersion: v1
kind: Service
metadata: {name: controller}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: controller}
  ports:
    - {name: tcp-controller, port: 9093}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: controller}
spec:
  serviceName: controller
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  replicas: 1
  selector: {matchLabels: {app: controller}}
  template:
    metadata:
      labels: {app: controller}
      annotations:
        sluice.dev/principal-builder: enforce
        # Certificates are renewed after half their lifetime.
        proxy.istio.io/config: '{"proxyMetadata": {"SECRET_TTL": "2m"}}'
    spec:
      serviceAccountName: kafka
      enableServiceLinks: false
      securityContext: {fsGroup: 1000}
      terminationGracePeriodSeconds: 5
      containers:
        - name: kafka
          image: apache/kafka:{{.Version}}
          env:
            - {name: CLUSTER_ID, value: c2x1aWNlLWUyZS1jbHVzdA}
            - {name: KAFKA_LOG_DIRS, value: /var/lib/kafka/data/log}
            - {name: KAFKA_HEAP_OPTS, value: -Xmx256M}
            - {name: KAFKA_NODE_ID, value: "100"}
            - {name: KAFKA_PROCESS_ROLES, value: controller}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
            - {name: KAFKA_LISTENERS, value: "CONTROLLER://:9093"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT,CLIENTS:PLAINTEXT"}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "{{.Voters}}"}
            - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
            - {name: KAFKA_LOG4J_LOGGERS, value: kafka.authorizer.logger=DEBUG}
          ports:
            - {name: tcp-controller, containerPort: 9093}
          resources: {requests: {cpu: 50m, memory: 256Mi}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
---
{{- end }}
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
{{- if .Bare }}
    - {name: tcp-forgotten, port: 9095}
{{- end }}
{{- if .Certified }}
    - {name: tcp-certified, port: 9097}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka}
spec:
  serviceName: kafka
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  replicas: {{.Brokers}}
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: kafka}}
  template:
    metadata:
      labels: {app: kafka}
      annotations:
        sluice.dev/principal-builder: enforce
        # Certificates are renewed after half their lifetime.
        proxy.istio.io/config: '{"proxyMetadata": {"SECRET_TTL": "2m"}}'
    spec:
      serviceAccountName: kafka
      enableServiceLinks: false
      securityContext: {fsGroup: 1000}
      terminationGracePeriodSeconds: 30
      containers:
        - name: kafka
          image: apache/kafka:{{.Version}}
          command: [/bin/sh, -c]
          args:
            - |
              export KAFKA_NODE_ID=${HOSTNAME##*-}
              export KAFKA_ADVERTISED_LISTENERS=CLIENTS://$HOSTNAME.kafka.{{.Namespace}}.svc.cluster.local:9092,INTERNAL://$HOSTNAME.kafka.{{.Namespace}}.svc.cluster.local:9094{{if .Certified}},CERTIFIED://$HOSTNAME.kafka.{{.Namespace}}.svc.cluster.local:9097{{end}}
              exec /etc/kafka/docker/run
          env:
            - {name: CLUSTER_ID, value: c2x1aWNlLWUyZS1jbHVzdA}
            - {name: KAFKA_LOG_DIRS, value: /var/lib/kafka/data/log}
            - {name: KAFKA_HEAP_OPTS, value: -Xmx320M}
            - {name: KAFKA_PROCESS_ROLES, value: "{{if .Separate}}broker{{else}}broker,controller{{end}}"}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
            - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: INTERNAL}
            - {name: KAFKA_LISTENERS, value: "CLIENTS://:9092,INTERNAL://:9094{{if not .Separate}},CONTROLLER://:9093{{end}}{{if .Bare}},FORGOTTEN://:9095,UNDECLARED://:9096{{end}}{{if .Certified}},CERTIFIED://:9097{{end}}"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT,CLIENTS:PLAINTEXT{{if .Bare}},FORGOTTEN:SSL,UNDECLARED:SSL{{end}}{{if .Certified}},CERTIFIED:SSL{{end}}"}
            {{- if .Certified }}
            - {name: KAFKA_LISTENER_NAME_CERTIFIED_SSL_CLIENT_AUTH, value: required}
            - {name: KAFKA_LISTENER_NAME_CERTIFIED_SSL_KEYSTORE_TYPE, value: PEM}
            - {name: KAFKA_LISTENER_NAME_CERTIFIED_SSL_KEYSTORE_LOCATION, value: /certificates/pair.pem}
            - {name: KAFKA_LISTENER_NAME_CERTIFIED_SSL_TRUSTSTORE_TYPE, value: PEM}
            - {name: KAFKA_LISTENER_NAME_CERTIFIED_SSL_TRUSTSTORE_LOCATION, value: /certificates/ca.pem}
            {{- end }}
            {{- if .Bare }}
            # Manually configured listeners on ports without an EnvoyFilter.
            - {name: KAFKA_LISTENER_NAME_FORGOTTEN_SSL_ENGINE_FACTORY_CLASS, value: dev.sluice.kafka.MeshIdentitySslEngineFactory}
            - {name: KAFKA_LISTENER_NAME_FORGOTTEN_PRINCIPAL_BUILDER_CLASS, value: dev.sluice.kafka.MeshPrincipalBuilder}
            - {name: KAFKA_LISTENER_NAME_UNDECLARED_SSL_ENGINE_FACTORY_CLASS, value: dev.sluice.kafka.MeshIdentitySslEngineFactory}
            - {name: KAFKA_LISTENER_NAME_UNDECLARED_PRINCIPAL_BUILDER_CLASS, value: dev.sluice.kafka.MeshPrincipalBuilder}
            {{- end }}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "{{.Voters}}"}
            - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
            - {name: KAFKA_LOG4J_LOGGERS, value: kafka.authorizer.logger=DEBUG}
            {{- if .Watched }}
            # Lets the cluster work without Sluice, when every client is ANONYMOUS.
            - {name: KAFKA_SUPER_USERS, value: "User:ANONYMOUS"}
            - {name: KAFKA_QUOTA_WINDOW_NUM, value: "3"}
            - name: KAFKA_OPTS
              value: >-
                -Dcom.sun.management.jmxremote.port=9101 -Dcom.sun.management.jmxremote.rmi.port=9101
                -Dcom.sun.management.jmxremote.host=127.0.0.1 -Djava.rmi.server.hostname=127.0.0.1
                -Dcom.sun.management.jmxremote.authenticate=false -Dcom.sun.management.jmxremote.ssl=false
            {{- end }}
            - {name: KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR, value: "{{.Brokers}}"}
            - {name: KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS, value: "2"}
            - {name: KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR, value: "{{.Brokers}}"}
            - {name: KAFKA_TRANSACTION_STATE_LOG_NUM_PARTITIONS, value: "2"}
            - {name: KAFKA_TRANSACTION_STATE_LOG_MIN_ISR, value: "1"}
            - {name: KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS, value: "0"}
          ports:
            - {name: tcp-clients, containerPort: 9092}
            - {name: tcp-controller, containerPort: 9093}
            - {name: tcp-internal, containerPort: 9094}
          resources: {requests: {cpu: 50m, memory: 256Mi}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
{{- if .Certified }}
            - {name: certificates, mountPath: /certificates}
      volumes: [{name: certificates, secret: {secretName: certificates}}]
{{- end }}
