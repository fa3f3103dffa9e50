# ZooKeeper, brokers and clients, created at once. ZooKeeper stays unscheduled until the test
# allows it. The service account may get pods, so that a gate container notices its pod's deletion.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: pods}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: pods}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pods}
subjects:
  - {kind: ServiceAccount, name: default, namespace: {{.Namespace}}}
---
apiVersion: v1
kind: Service
metadata: {name: zookeeper}
spec:
  selector: {app: zookeeper}
  ports:
    - {name: tcp-client, port: 2181}
---
apiVersion: v1
kind: Service
metadata: {name: zookeeper-headless}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: zookeeper}
  ports:
    - {name: tcp-quorum, port: 2888}
    - {name: tcp-election, port: 3888}
---
apiVersion: v1
kind: Service
metadata: {name: kafka}
spec:
  selector: {app: kafka}
  ports:
    - {name: tcp-kafka, port: 9092}
---
apiVersion: v1
kind: Service
metadata: {name: kafka-headless}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: kafka}
  ports:
    - {name: tcp-kafka, port: 9092}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: zookeeper}
spec:
  serviceName: zookeeper-headless
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: zookeeper}}
  template:
    metadata:
      labels: {app: zookeeper}
      annotations: {sidecar.istio.io/nativeSidecar: "{{.Native}}"}
    spec:
      schedulingGates: [{name: {{.NoRoom}}}]
      terminationGracePeriodSeconds: 5
      containers:
        - name: zookeeper
          image: zookeeper:{{.ZooKeeper}}
          command: [/bin/sh, -c]
          args:
            - |
              export ZOO_MY_ID=$((${HOSTNAME##*-} + 1))
              exec /docker-entrypoint.sh zkServer.sh start-foreground
          env:
            - name: ZOO_SERVERS
              value: >-
                server.1=zookeeper-0.zookeeper-headless.{{.Namespace}}.svc.cluster.local:2888:3888;2181
                server.2=zookeeper-1.zookeeper-headless.{{.Namespace}}.svc.cluster.local:2888:3888;2181
                server.3=zookeeper-2.zookeeper-headless.{{.Namespace}}.svc.cluster.local:2888:3888;2181
            - {name: ZOO_ADMINSERVER_ENABLED, value: "false"}
          ports:
            - {name: tcp-client, containerPort: 2181}
            - {name: tcp-quorum, containerPort: 2888}
            - {name: tcp-election, containerPort: 3888}
          resources: {requests: {cpu: 50m, memory: 128Mi}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka}
spec:
  serviceName: kafka-headless
  replicas: 2
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: kafka}}
  template:
    metadata:
      labels: {app: kafka}
      annotations: {sidecar.istio.io/nativeSidecar: "{{.Native}}"}
    spec:
      containers:
        - name: kafka
          image: apache/kafka:{{.Kafka}}
          command: [/bin/sh, -c]
          args:
            - |
              cat >/tmp/server.properties <<EOF
              zookeeper.connect=zookeeper:2181
              broker.id=${HOSTNAME##*-}
              listeners=PLAINTEXT://:9092
              advertised.listeners=PLAINTEXT://$HOSTNAME.kafka-headless.{{.Namespace}}.svc.cluster.local:9092
              log.dirs=/tmp/kafka-logs
              offsets.topic.replication.factor=1
              EOF
              exec /opt/kafka/bin/kafka-server-start.sh /tmp/server.properties
          env:
            - {name: KAFKA_HEAP_OPTS, value: -Xmx256M}
          ports:
            - {name: tcp-kafka, containerPort: 9092}
          resources: {requests: {cpu: 50m, memory: 256Mi}}
---
# An application that needs Kafka at startup.
apiVersion: apps/v1
kind: Deployment
metadata: {name: orders}
spec:
  selector: {matchLabels: {app: orders}}
  template:
    metadata:
      labels: {app: orders}
      annotations:
        sidecar.istio.io/nativeSidecar: "{{.Native}}"
        sluice.dev/wait-for: kafka:9092
    spec:
      enableServiceLinks: false
      terminationGracePeriodSeconds: 5
      containers:
        - name: orders
          image: apache/kafka:{{.Kafka}}
          command: [/bin/sh, -ec]
          args:
            - |
              printf 'request.timeout.ms=20000\ndefault.api.timeout.ms=20000\n' >/tmp/client.properties
              /opt/kafka/bin/kafka-topics.sh --bootstrap-server kafka:9092 --command-config /tmp/client.properties --list
              echo at work
              exec tail -f /dev/null
          resources: {requests: {cpu: 10m, memory: 64Mi}}
---
# A Job that runs once. With a classic sidecar it retries by itself, and then stops the sidecar.
apiVersion: batch/v1
kind: Job
metadata: {name: topics}
spec:
  backoffLimit: 0
  template:
    metadata:
      annotations:
        sidecar.istio.io/nativeSidecar: "{{.Native}}"
        sluice.dev/wait-for: kafka:9092
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      terminationGracePeriodSeconds: 5
      containers:
        - name: topics
          image: apache/kafka:{{.Kafka}}
          command: [bash, -ec]
          args:
            - |
              printf 'request.timeout.ms=20000\ndefault.api.timeout.ms=20000\n' >/tmp/client.properties
              create() {
                /opt/kafka/bin/kafka-topics.sh --bootstrap-server kafka:9092 --command-config /tmp/client.properties --create --if-not-exists --topic orders
              }
              {{- if .Native}}
              create
              {{- else}}
              until create; do sleep 1; done
              exec 3<>/dev/tcp/127.0.0.1/15020
              printf 'POST /quitquitquit HTTP/1.0\r\n\r\n' >&3
              cat <&3
              {{- end}}
          resources: {requests: {cpu: 10m, memory: 64Mi}}
