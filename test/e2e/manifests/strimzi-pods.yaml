# What Strimzi 1.2 creates for strimzi-resource.yaml and a pool of dual-role nodes. The differences:
# - The image lacks Strimzi's scripts and agent, so readiness tests the inter-broker port instead of asking the agent.
# - The nodes read their certificate from a volume instead of the API server, and their data is in an emptyDir.
# - The pool is not part of the pods' names, and the headless Service is called kafka, not kafka-kafka-brokers.
# - There is no StrimziPodSet, NetworkPolicy or PodDisruptionBudget.
apiVersion: v1
kind: ServiceAccount
metadata: {name: kafka-kafka}
---
apiVersion: v1
kind: Service
metadata: {name: kafka}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {strimzi.io/cluster: kafka, strimzi.io/kind: Kafka, strimzi.io/name: kafka-kafka}
  ports:
    - {name: tcp-ctrlplane, port: 9090, targetPort: tcp-ctrlplane}
    - {name: tcp-replication, port: 9091, targetPort: tcp-replication}
    - {name: tcp-kafkaagent, port: 8443, targetPort: tcp-kafkaagent}
    - {name: tcp-mesh, port: 9092, targetPort: tcp-mesh}
---
apiVersion: v1
kind: Service
metadata: {name: kafka-kafka-bootstrap}
spec:
  selector: {strimzi.io/cluster: kafka, strimzi.io/kind: Kafka, strimzi.io/name: kafka-kafka, strimzi.io/broker-role: "true"}
  ports:
    - {name: tcp-replication, port: 9091, targetPort: tcp-replication}
    - {name: tcp-mesh, port: 9092, targetPort: tcp-mesh}
---
# In a Secret, so that Sluice cannot read them, like scripts in an image. Like Strimzi's start script,
# this one reads only the ConfigMap, and takes the classpath from the environment.
apiVersion: v1
kind: Secret
metadata: {name: scripts}
stringData:
  kafka_run.sh: |
    #!/bin/sh
    set -e
    given=/opt/kafka/custom-config
    cp $given/server.config /tmp/strimzi.properties
    /opt/kafka/bin/kafka-storage.sh format -t "$(cat $given/cluster.id)" -c /tmp/strimzi.properties -g
    exec /opt/kafka/bin/kafka-server-start.sh /tmp/strimzi.properties
  kafka_liveness.sh: |
    #!/bin/sh
    exec pgrep -x java
  kafka_readiness.sh: |
    #!/bin/sh
    exec nc -z 127.0.0.1 9091
{{- range .Nodes }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: {{.Name}}}
data:
  cluster.id: c2x1aWNlLWUyZS1jbHVzdA
  server.config: {{printf "%q" .Configuration}}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{.Name}}
  labels:
    app.kubernetes.io/instance: kafka
    app.kubernetes.io/managed-by: strimzi-cluster-operator
    app.kubernetes.io/name: kafka
    app.kubernetes.io/part-of: strimzi-kafka
    strimzi.io/broker-role: "true"
    strimzi.io/cluster: kafka
    strimzi.io/component-type: kafka
    strimzi.io/controller: strimzipodset
    strimzi.io/controller-name: kafka-dual
    strimzi.io/controller-role: "true"
    strimzi.io/kind: Kafka
    strimzi.io/name: kafka-kafka
    strimzi.io/pod-name: {{.Name}}
    strimzi.io/pool-name: dual
  annotations:
    strimzi.io/clients-ca-cert-generation: "0"
    strimzi.io/cluster-ca-cert-generation: "0"
    strimzi.io/cluster-ca-key-generation: "0"
    strimzi.io/configuration-hash: "1"
    strimzi.io/kafka-version: "{{$.Version}}"
    strimzi.io/resource-revision: "1"
    strimzi.io/revision: "1"
    strimzi.io/server-cert-hash: "1"
    sluice.dev/principal-builder: enforce
spec:
  hostname: {{.Name}}
  subdomain: kafka
  serviceAccountName: kafka-kafka
  automountServiceAccountToken: false
  securityContext: {fsGroup: 0}
  terminationGracePeriodSeconds: 5 # Strimzi's default is 30
  containers:
    - name: kafka
      image: apache/kafka:{{$.Version}}
      args: [/opt/kafka/kafka_run.sh]
      env:
        - {name: KAFKA_JMX_EXPORTER_ENABLED, value: "false"}
        - {name: STRIMZI_KAFKA_GC_LOG_ENABLED, value: "false"}
        - {name: KAFKA_CLUSTER_NAME, value: kafka}
        - {name: KAFKA_HEAP_OPTS, value: -Xmx320m}
      ports:
        - {name: tcp-kafkaagent, containerPort: 8443}
        - {name: tcp-ctrlplane, containerPort: 9090}
        - {name: tcp-replication, containerPort: 9091}
        - {name: tcp-mesh, containerPort: 9092}
      livenessProbe: {exec: {command: [/opt/kafka/kafka_liveness.sh]}, initialDelaySeconds: 15, timeoutSeconds: 5}
      readinessProbe: {exec: {command: [/opt/kafka/kafka_readiness.sh]}, initialDelaySeconds: 15, timeoutSeconds: 5}
      volumeMounts:
        - {name: data, mountPath: /tmp/data}
        - {name: kube-api-access, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
        - {name: strimzi-tmp, mountPath: /tmp}
        - {name: kafka-metrics-and-logging, mountPath: /opt/kafka/custom-config/}
        - {name: ready-files, mountPath: /var/opt/kafka}
        - {name: scripts, mountPath: /opt/kafka/kafka_run.sh, subPath: kafka_run.sh}
        - {name: scripts, mountPath: /opt/kafka/kafka_liveness.sh, subPath: kafka_liveness.sh}
        - {name: scripts, mountPath: /opt/kafka/kafka_readiness.sh, subPath: kafka_readiness.sh}
        - {name: certificates, mountPath: /certificates}
  volumes:
    - {name: data, emptyDir: {}}
    - {name: kube-api-access, projected: {sources: [{serviceAccountToken: {path: token, expirationSeconds: 3600}}]}}
    - {name: strimzi-tmp, emptyDir: {medium: Memory, sizeLimit: 5Mi}}
    - {name: kafka-metrics-and-logging, configMap: {name: {{.Name}}}}
    - {name: ready-files, emptyDir: {medium: Memory, sizeLimit: 1Ki}}
    - {name: scripts, secret: {secretName: scripts, defaultMode: 0755}}
    - {name: certificates, secret: {secretName: certificates}}
{{- end }}
