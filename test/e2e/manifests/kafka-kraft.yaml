# A separate controller and two brokers from the official image.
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
apiVersion: v1
kind: Service
metadata: {name: kafka}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: kafka}
  ports:
    - {name: tcp-kafka, port: 9092}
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
      annotations: {sidecar.istio.io/nativeSidecar: "{{.Native}}"}
    spec:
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
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "100@controller-0.controller.{{.Namespace}}.svc.cluster.local:9093"}
          ports:
            - {name: tcp-controller, containerPort: 9093}
          resources: {requests: {cpu: 50m, memory: 256Mi}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka}
spec:
  serviceName: kafka
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  replicas: 2
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: kafka}}
  template:
    metadata:
      labels: {app: kafka}
      annotations: {sidecar.istio.io/nativeSidecar: "{{.Native}}"}
    spec:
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
              export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://$HOSTNAME.kafka.{{.Namespace}}.svc.cluster.local:9092
              exec /etc/kafka/docker/run
          env:
            - {name: CLUSTER_ID, value: c2x1aWNlLWUyZS1jbHVzdA}
            - {name: KAFKA_LOG_DIRS, value: /var/lib/kafka/data/log}
            - {name: KAFKA_HEAP_OPTS, value: -Xmx256M}
            - {name: KAFKA_PROCESS_ROLES, value: broker}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
            - {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092"}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "100@controller-0.controller.{{.Namespace}}.svc.cluster.local:9093"}
          # Gives clients time to move away. It makes the shutdown longer than the sidecar's
          # five-second drain, as many partitions would.
          lifecycle: {preStop: {exec: {command: [sleep, "10"]}}}
          ports:
            - {name: tcp-kafka, containerPort: 9092}
          resources: {requests: {cpu: 50m, memory: 256Mi}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
