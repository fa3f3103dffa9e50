# The only namespace in which the demo's controller may report on RoleBindings.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: sluice-demo-events}
rules:
  - {apiGroups: [events.k8s.io], resources: [events], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: sluice-demo-events}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: sluice-demo-events}
subjects:
  - {kind: ServiceAccount, name: sluice-demo-rbac-sync, namespace: sluice-demo-system}
---
# One KRaft node without a volume. Its listeners are plaintext until the webhook patches the pod.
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
  # The node reaches its own controller through this Service before it is ready.
  publishNotReadyAddresses: true
  selector: {app: kafka}
  ports:
    - {name: tcp-clients, port: 19092}
    - {name: tcp-controller, port: 19093}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka}
spec:
  serviceName: kafka
  selector:
    matchLabels: {app: kafka}
  template:
    metadata:
      labels: {app: kafka}
      annotations:
        # Another installation also checks this template, and may deny what it finds.
        sluice.dev/waive: |
          - rule: identity/unknowable-super-user
            reason: the demo's own webhook adds mesh identity to the pod
            expires: WAIVER_EXPIRES
    spec:
      serviceAccountName: kafka
      terminationGracePeriodSeconds: 120
      containers:
        - name: kafka
          image: apache/kafka:4.3.1
          env:
            - {name: KAFKA_NODE_ID, value: "0"}
            - {name: CLUSTER_ID, value: 3tq0PVwGS1u9c2Hk7mYxZg}
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_LISTENERS, value: "CLIENTS://:19092,CONTROLLER://:19093"}
            - {name: KAFKA_ADVERTISED_LISTENERS, value: "CLIENTS://kafka.sluice-demo:19092"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT"}
            - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: CLIENTS}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@kafka.sluice-demo:19093"}
            - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
            # On a real cluster, sluice acl allow-controller grants the controller less than this.
            - {name: KAFKA_SUPER_USERS, value: "User:spiffe://TRUST_DOMAIN/ns/sluice-demo-system/sa/sluice-demo-rbac-sync"}
            - {name: KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR, value: "1"}
            - {name: KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS, value: "1"}
            - {name: KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR, value: "1"}
            - {name: KAFKA_TRANSACTION_STATE_LOG_MIN_ISR, value: "1"}
            - {name: KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS, value: "0"}
            - {name: KAFKA_HEAP_OPTS, value: -Xmx256M}
          ports:
            - {name: tcp-clients, containerPort: 19092}
            - {name: tcp-controller, containerPort: 19093}
          readinessProbe:
            tcpSocket: {port: 19092}
            periodSeconds: 1
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {memory: 640Mi}
---
# Two idle pods with Kafka's console tools. Neither has credentials or TLS settings.
apiVersion: v1
kind: ServiceAccount
metadata: {name: checkout}
---
apiVersion: v1
kind: Pod
metadata: {name: checkout}
spec:
  serviceAccountName: checkout
  terminationGracePeriodSeconds: 1
  containers:
    - name: client
      image: apache/kafka:4.3.1
      command: [tail, -f, /dev/null]
      env:
        - {name: KAFKA_BOOTSTRAP_SERVERS, value: "kafka.sluice-demo:19092"}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: reports}
---
apiVersion: v1
kind: Pod
metadata: {name: reports}
spec:
  serviceAccountName: reports
  terminationGracePeriodSeconds: 1
  containers:
    - name: client
      image: apache/kafka:4.3.1
      command: [tail, -f, /dev/null]
      env:
        - {name: KAFKA_BOOTSTRAP_SERVERS, value: "kafka.sluice-demo:19092"}
