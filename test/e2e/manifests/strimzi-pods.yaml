# Simulated Strimzi output: a ConfigMap per node, and pods with Strimzi's labels. Like Strimzi's
# start script, this one reads only that file and takes the classpath from the environment.
apiVersion: v1
kind: Service
metadata: {name: kafka}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {strimzi.io/cluster: kafka, strimzi.io/kind: Kafka}
  ports:
    - {name: tcp-ctrlplane, port: 9090}
    - {name: tcp-replication, port: 9091}
    - {name: tcp-mesh, port: 9092}
---
# In a Secret, so that Sluice cannot read it, like a script in an image.
apiVersion: v1
kind: Secret
metadata: {name: scripts}
stringData:
  kafka_run.sh: |
    #!/bin/sh
    set -e
    cp /opt/kafka/custom-config/server.config /tmp/strimzi.properties
    /opt/kafka/bin/kafka-storage.sh format -t c2x1aWNlLWUyZS1jbHVzdA -c /tmp/strimzi.properties -g
    exec /opt/kafka/bin/kafka-server-start.sh /tmp/strimzi.properties
{{- range .Nodes }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: {{.Name}}}
data:
  server.config: {{printf "%q" .Configuration}}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{.Name}}
  labels:
    strimzi.io/cluster: kafka
    strimzi.io/kind: Kafka
    strimzi.io/name: kafka-kafka
    strimzi.io/broker-role: "true"
    strimzi.io/controller-role: "true"
  annotations:
    strimzi.io/revision: "1"
    sluice.dev/principal-builder: enforce
spec:
  hostname: {{.Name}}
  subdomain: kafka
  serviceAccountName: kafka
  terminationGracePeriodSeconds: 5
  containers:
    - name: kafka
      image: apache/kafka:{{$.Version}}
      command: [/opt/kafka/kafka_run.sh]
      env:
        - {name: KAFKA_HEAP_OPTS, value: -Xmx320M}
        - {name: LOG_DIR, value: /tmp/logs}
      ports:
        - {name: tcp-ctrlplane, containerPort: 9090}
        - {name: tcp-replication, containerPort: 9091}
        - {name: tcp-mesh, containerPort: 9092}
      resources: {requests: {cpu: 50m, memory: 256Mi}}
      volumeMounts:
        - {name: kafka-metrics-and-logging, mountPath: /opt/kafka/custom-config/}
        - {name: scripts, mountPath: /opt/kafka/kafka_run.sh, subPath: kafka_run.sh}
        - {name: certificates, mountPath: /certificates}
  volumes:
    - {name: kafka-metrics-and-logging, configMap: {name: {{.Name}}}}
    - {name: scripts, secret: {secretName: scripts, defaultMode: 0755}}
    - {name: certificates, secret: {secretName: certificates}}
{{- end }}
