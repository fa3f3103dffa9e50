# Three dedicated controllers with mesh identity, and no brokers that could describe their quorum.
apiVersion: v1
kind: ServiceAccount
metadata: {name: kafka}
---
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
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: controller}
spec:
  maxUnavailable: 0
  selector: {matchLabels: {app: controller}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: controller}
spec:
  serviceName: controller
  replicas: 3
  podManagementPolicy: Parallel
  updateStrategy: {type: OnDelete}
  selector: {matchLabels: {app: controller}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  template:
    metadata:
      labels: {app: controller}
      annotations: {sluice.dev/principal-builder: enforce}
    spec:
      serviceAccountName: kafka
      securityContext: {fsGroup: 1000}
      containers:
        - name: kafka
          image: apache/kafka:{{.Version}}
          env:
            - name: KAFKA_NODE_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - {name: CLUSTER_ID, value: c2x1aWNlLWUyZS1jbHVzdA}
            - {name: KAFKA_LOG_DIRS, value: /data/log}
            - {name: KAFKA_HEAP_OPTS, value: -Xmx256M}
            - {name: KAFKA_PROCESS_ROLES, value: controller}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
            - {name: KAFKA_LISTENERS, value: "CONTROLLER://:9093"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "CONTROLLER:PLAINTEXT"}
            - name: KAFKA_CONTROLLER_QUORUM_VOTERS
              value: "0@controller-0.controller.{{.Namespace}}.svc.cluster.local:9093,1@controller-1.controller.{{.Namespace}}.svc.cluster.local:9093,2@controller-2.controller.{{.Namespace}}.svc.cluster.local:9093"
            - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
          ports:
            - {name: tcp-controller, containerPort: 9093}
          resources: {requests: {cpu: 50m, memory: 256Mi}}
          volumeMounts:
            - {name: data, mountPath: /data}
