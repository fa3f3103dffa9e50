apiVersion: v1
kind: Namespace
metadata:
  name: events
  labels: {istio-injection: enabled}
---
# Three Kafka nodes without mesh identity, which advertise their names in a headless Service.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka, namespace: events}
spec:
  serviceName: kafka-nodes
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: kafka}}
  template:
    metadata:
      labels: {app: kafka}
    spec:
      serviceAccountName: kafka
      terminationGracePeriodSeconds: 120
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: kafka}}}
      containers:
        - name: kafka
          image: apache/kafka:4.1.0
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: KAFKA_NODE_ID, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092,CONTROLLER://:9093"}
            - {name: KAFKA_ADVERTISED_LISTENERS, value: "PLAINTEXT://$(POD).kafka-nodes.events.svc:9092"}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@kafka-0.kafka-nodes:9093,1@kafka-1.kafka-nodes:9093,2@kafka-2.kafka-nodes:9093"}
            - {name: KAFKA_DEFAULT_REPLICATION_FACTOR, value: "3"}
            - {name: KAFKA_LOG_DIRS, value: /data/log}
          resources: {limits: {memory: 2Gi}}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: kafka-nodes, namespace: events}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: kafka}
  ports: [{name: tcp-kafka, port: 9092}, {name: tcp-controller, port: 9093}]
---
apiVersion: v1
kind: Service
metadata: {name: kafka, namespace: events}
spec:
  selector: {app: kafka}
  ports: [{name: tcp-kafka, port: 9092}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: kafka, namespace: events}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: kafka}}
