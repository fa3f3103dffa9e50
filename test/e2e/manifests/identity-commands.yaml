# Three plaintext nodes with an authorizer, for which every client and node is the super user
# User:ANONYMOUS. They have no readiness probe, so only the ISRs show when one is back.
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
---
{{- range .Accounts }}
apiVersion: v1
kind: ServiceAccount
metadata: {name: {{.}}}
---
apiVersion: v1
kind: Pod
metadata: {name: {{.}}-client}
spec:
  serviceAccountName: {{.}}
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  containers:
    - name: client
      image: apache/kafka:{{$.Version}}
      command: [tail, -f, /dev/null]
      env:
        - {name: KAFKA_BOOTSTRAP_SERVERS, value: "kafka.{{$.Namespace}}.svc.cluster.local:9092"}
---
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka}
spec:
  serviceName: kafka
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: kafka}}
  template:
    metadata:
      labels: {app: kafka}
    spec:
      serviceAccountName: kafka
      enableServiceLinks: false
      securityContext: {fsGroup: 1000}
      terminationGracePeriodSeconds: 30
      containers:
        - name: kafka
          image: apache/kafka:{{.Version}}
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: KAFKA_NODE_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - {name: CLUSTER_ID, value: c2x1aWNlLWUyZS1jbHVzdA}
            - {name: KAFKA_LOG_DIRS, value: /var/lib/kafka/data/log}
            - {name: KAFKA_HEAP_OPTS, value: -Xmx320M}
            - {name: KAFKA_JVM_PERFORMANCE_OPTS, value: -XX:+UseSerialGC -XX:TieredStopAtLevel=1} # starts sooner
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
            - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: INTERNAL}
            - {name: KAFKA_LISTENERS, value: "CLIENTS://:9092,CONTROLLER://:9093,INTERNAL://:9094"}
            - {name: KAFKA_ADVERTISED_LISTENERS, value: "CLIENTS://$(POD).kafka.{{.Namespace}}.svc.cluster.local:9092,INTERNAL://$(POD).kafka.{{.Namespace}}.svc.cluster.local:9094"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT,CLIENTS:PLAINTEXT"}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "{{.Voters}}"}
            - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
            - {name: KAFKA_SUPER_USERS, value: "User:ANONYMOUS"}
            - {name: KAFKA_MIN_INSYNC_REPLICAS, value: "2"}
          ports:
            - {name: tcp-clients, containerPort: 9092}
            - {name: tcp-controller, containerPort: 9093}
            - {name: tcp-internal, containerPort: 9094}
          resources: {requests: {cpu: 50m, memory: 256Mi}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
