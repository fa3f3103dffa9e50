# One KRaft node with mesh identity, to apply in each cluster's namespace. It is only large enough
# to try a failover; ../identity/kafka.yaml has three nodes.
apiVersion: v1
kind: ServiceAccount
metadata: {name: kafka}
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata: {name: strict}
spec:
  mtls: {mode: STRICT}
---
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
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: kafka}
spec:
  host: kafka # the Service in this rule's namespace
  trafficPolicy:
    tls: {mode: ISTIO_MUTUAL}
---
apiVersion: v1
kind: Service
metadata: {name: bootstrap}
spec:
  selector: {app: kafka}
  ports:
    - {name: tcp-clients, port: 9092}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka}
spec:
  serviceName: kafka
  replicas: 1
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: kafka}
  template:
    metadata:
      labels: {app: kafka}
      annotations:
        sluice.dev/principal-builder: enforce
        sluice.dev/identity-phase: moved
    spec:
      serviceAccountName: kafka
      terminationGracePeriodSeconds: 120
      securityContext: {fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch}
      containers:
        - name: kafka
          image: apache/kafka:4.3.1
          env:
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: CLUSTER_ID
              valueFrom: {configMapKeyRef: {name: cluster, key: id}}
            - {name: KAFKA_NODE_ID, value: "0"}
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_LISTENERS, value: "CLIENTS://:9092,CONTROLLER://:9093,INTERNAL://:9094"}
            - {name: KAFKA_ADVERTISED_LISTENERS, value: "CLIENTS://kafka-0.kafka.$(NAMESPACE).svc.cluster.local:9092,INTERNAL://kafka-0.kafka.$(NAMESPACE).svc.cluster.local:9094"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT"}
            - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: INTERNAL}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@kafka-0.kafka.$(NAMESPACE).svc.cluster.local:9093"}
            - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
            - {name: KAFKA_AUTO_CREATE_TOPICS_ENABLE, value: "false"}
            - {name: KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR, value: "1"}
            - {name: KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR, value: "1"}
            - {name: KAFKA_TRANSACTION_STATE_LOG_MIN_ISR, value: "1"}
            - {name: KAFKA_LOG_DIRS, value: /var/lib/kafka/data/log}
            - {name: KAFKA_HEAP_OPTS, value: -Xmx512M}
          ports:
            - {name: tcp-clients, containerPort: 9092}
            - {name: tcp-controller, containerPort: 9093}
            - {name: tcp-internal, containerPort: 9094}
          readinessProbe:
            tcpSocket: {port: 9092}
          resources:
            requests: {cpu: 100m, memory: 1Gi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 10Gi}}
