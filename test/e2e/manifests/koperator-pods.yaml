# Simulated Koperator output: a ConfigMap per node, and bare pods whose classpath is a directory
# filled by init containers.
apiVersion: v1
kind: Service
metadata: {name: kafka}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: kafka, kafka_cr: kafka}
  ports:
    - {name: tcp-internal, port: 29092}
    - {name: tcp-controller, port: 29093}
    - {name: tcp-mesh, port: 9092}
{{- range .Nodes }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: {{.Name}}}
data:
  broker-config: {{printf "%q" .Configuration}}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{.Name}}
  labels: {app: kafka, kafka_cr: kafka, brokerId: "{{.Number}}", processRoles: broker_controller, isBrokerNode: "true", isControllerNode: "true"}
  annotations:
    sluice.dev/principal-builder: enforce
spec:
  hostname: {{.Name}}
  subdomain: kafka
  restartPolicy: Never
  terminationGracePeriodSeconds: 5
  initContainers:
    - name: cruise-control-reporter
      image: apache/kafka:{{$.Version}}
      command: [touch, /opt/kafka/libs/extensions/reporter]
      volumeMounts:
        - {name: extensions, mountPath: /opt/kafka/libs/extensions}
  containers:
    - name: kafka
      image: apache/kafka:{{$.Version}}
      command:
        - bash
        - -c
        - |
          /opt/kafka/bin/kafka-storage.sh format --cluster-id="${CLUSTER_ID}" --ignore-formatted -c /config/broker-config
          /opt/kafka/bin/kafka-server-start.sh /config/broker-config
      env:
        - {name: CLASSPATH, value: "/opt/kafka/libs/extensions/*"}
        - {name: CLUSTER_ID, value: c2x1aWNlLWUyZS1jbHVzdA}
        - {name: KAFKA_HEAP_OPTS, value: -Xmx320M}
        - {name: LOG_DIR, value: /tmp/logs}
      ports:
        - {name: tcp-internal, containerPort: 29092}
        - {name: tcp-controller, containerPort: 29093}
        - {name: tcp-mesh, containerPort: 9092}
      resources: {requests: {cpu: 50m, memory: 256Mi}}
      volumeMounts:
        - {name: broker-config, mountPath: /config}
        - {name: extensions, mountPath: /opt/kafka/libs/extensions}
        - {name: certificates, mountPath: /certificates}
  volumes:
    - {name: broker-config, configMap: {name: {{.Name}}}}
    - {name: extensions, emptyDir: {}}
    - {name: certificates, secret: {secretName: certificates}}
{{- end }}
