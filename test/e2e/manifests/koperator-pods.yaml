# The objects that Koperator 0.29.0 creates for koperator-resource.yaml. They differ from the real ones
# in fixed pod names, PEM instead of JKS files, and the lack of the two jars that the init containers copy.
{{- define "ports" }}
    - {name: tcp-internal, port: 29092, targetPort: 29092, protocol: TCP}
    - {name: tcp-controller, port: 29093, targetPort: 29093, protocol: TCP}
    - {name: tcp-mesh, port: 9092, targetPort: 9092, protocol: TCP}
    - {name: metrics, port: 9020, targetPort: 9020, protocol: TCP}
{{- end }}
{{- $group := .Resource.spec.brokerConfigGroups.default }}
apiVersion: v1
kind: Service
metadata:
  name: kafka-all-broker
  labels: {app: kafka, kafka_cr: kafka}
spec:
  selector: {app: kafka, kafka_cr: kafka}
  ports:
    {{- template "ports" }}
{{- range .Nodes }}
---
# It publishes only a ready pod, and the quorum connects through it.
apiVersion: v1
kind: Service
metadata:
  name: {{.Name}}
  labels: {app: kafka, kafka_cr: kafka, brokerId: "{{.Number}}"}
spec:
  selector: {app: kafka, kafka_cr: kafka, brokerId: "{{.Number}}"}
  ports:
    {{- template "ports" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: kafka-config-{{.Number}}
  labels: {app: kafka, kafka_cr: kafka, brokerId: "{{.Number}}"}
data:
  broker-config: {{printf "%q" .Configuration}}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{.Name}}
  labels: {app: kafka, kafka_cr: kafka, brokerId: "{{.Number}}", processRoles: broker_controller, isBrokerNode: "true", isControllerNode: "true"}
  annotations:
    {{- range $key, $value := $group.brokerAnnotations }}
    {{$key}}: {{printf "%q" $value}}
    {{- end }}
spec:
  restartPolicy: Never
  serviceAccountName: default
  terminationGracePeriodSeconds: {{$group.terminationGracePeriodSeconds}}
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            labelSelector: {matchLabels: {app: kafka, kafka_cr: kafka}}
            topologyKey: kubernetes.io/hostname
  initContainers:
    - name: cruise-control-reporter
      image: apache/kafka:{{$.Version}}
      command: [touch, /opt/kafka/libs/extensions/reporter]
      resources: {requests: {cpu: 100m, memory: 100Mi}, limits: {cpu: 100m, memory: 100Mi}}
      volumeMounts:
        - {name: extensions, mountPath: /opt/kafka/libs/extensions}
    - name: jmx-exporter
      image: apache/kafka:{{$.Version}}
      command: [touch, /opt/jmx-exporter/agent]
      resources: {requests: {cpu: 100m, memory: 100Mi}, limits: {cpu: 100m, memory: 100Mi}}
      volumeMounts:
        - {name: jmx-jar-data, mountPath: /opt/jmx-exporter/}
  containers:
    - name: kafka
      image: apache/kafka:{{$.Version}}
      command:
        - bash
        - -c
        - |
          if [[ -n "$ENVOY_SIDECAR_STATUS" ]]; then
            for _ in $(seq 30); do
              curl -sf -o /dev/null http://localhost:15000/ready && break
              sleep 1
            done
          fi
          touch /var/run/wait/do-not-exit-yet
          /opt/kafka/bin/kafka-storage.sh format --cluster-id="${CLUSTER_ID}" --ignore-formatted -c /config/broker-config
          /opt/kafka/bin/kafka-server-start.sh /config/broker-config
          rm /var/run/wait/do-not-exit-yet
      lifecycle:
        preStop:
          exec: {command: [bash, -c, kill -s TERM $(pidof java)]}
      readinessProbe: {tcpSocket: {port: 29093}, periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 20}
      livenessProbe:
        # The real one asks the JMX exporter for the quorum state, and passes if there is no answer.
        exec: {command: [/bin/bash, -c, "! curl -s http://localhost:9020/metrics | grep -q current_state_candidate"]}
        initialDelaySeconds: 30
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 6
      env:
        - {name: CLASSPATH, value: "/opt/kafka/libs/extensions/*"}
        - name: ENVOY_SIDECAR_STATUS
          valueFrom:
            fieldRef: {fieldPath: "metadata.annotations['sidecar.istio.io/status']"}
        - {name: KAFKA_HEAP_OPTS, value: {{$group.kafkaHeapOpts}}}
        - {name: LOG_DIR, value: /tmp/logs} # the official image's default is not writable
        - {name: CLUSTER_ID, value: c2x1aWNlLWUyZS1jbHVzdA}
        - {name: LOG_DIRS, value: /tmp/data}
      ports:
        - {name: tcp-internal, containerPort: 29092, protocol: TCP}
        - {name: tcp-controller, containerPort: 29093, protocol: TCP}
        - {name: tcp-mesh, containerPort: 9092, protocol: TCP}
        - {name: metrics, containerPort: 9020, protocol: TCP}
      resources: {requests: {cpu: 50m, memory: 256Mi}}
      volumeMounts:
        - {name: broker-config, mountPath: /config}
        - {name: certificates, mountPath: /certificates}
        - {name: exitfile, mountPath: /var/run/wait}
        - {name: extensions, mountPath: /opt/kafka/libs/extensions}
        - {name: jmx-jar-data, mountPath: /opt/jmx-exporter/}
        - {name: kafka-data-0, mountPath: /tmp/data}
  volumes:
    - {name: broker-config, configMap: {name: kafka-config-{{.Number}}}}
    - {name: certificates, secret: {secretName: certificates}}
    - {name: exitfile, emptyDir: {}}
    - {name: extensions, emptyDir: {}}
    - {name: jmx-jar-data, emptyDir: {}}
    - {name: kafka-data-0, emptyDir: {}}
{{- end }}
