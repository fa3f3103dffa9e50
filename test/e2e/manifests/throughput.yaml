# One broker, and a pod for Kafka's performance tools. Each pod shares its process namespace, so
# that the test can sum the CPU time including the sidecar's. With Identity, kafka-client.yaml has the broker's account.
apiVersion: v1
kind: ServiceAccount
metadata: {name: alice}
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
{{- if .Identity }}
    - {name: tcp-controller, port: 9093}
{{- else }}
    - {name: tcp-secure, port: 9094}
{{- end }}
---
apiVersion: v1
kind: Pod
metadata:
  name: kafka
  labels: {app: kafka, sidecar.istio.io/inject: "{{.Meshed}}"}
{{- if .Identity }}
  annotations: {sluice.dev/principal-builder: enforce}
{{- end }}
spec:
{{- if .Identity }}
  serviceAccountName: kafka
  securityContext: {fsGroup: 1000}
{{- end }}
  hostname: kafka
  subdomain: kafka
  shareProcessNamespace: true
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  containers:
    - name: kafka
      image: apache/kafka:{{.Version}}
      env:
        - {name: KAFKA_HEAP_OPTS, value: -Xmx512M -Xms512M}
        - {name: KAFKA_JVM_PERFORMANCE_OPTS, value: -server} # the JVM's defaults, whatever the image sets
        - {name: KAFKA_NODE_ID, value: "1"}
        - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
        - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
        {{- if .Identity }}
        - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "1@kafka.kafka.{{.Namespace}}.svc.cluster.local:9093"}
        - {name: KAFKA_LISTENERS, value: "CLIENTS://:9092,CONTROLLER://:9093"}
        - {name: KAFKA_ADVERTISED_LISTENERS, value: "CLIENTS://kafka.kafka.{{.Namespace}}.svc.cluster.local:9092"}
        - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT"}
        - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: CLIENTS}
        - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
        - name: KAFKA_OPTS
          value: >-
            -Dcom.sun.management.jmxremote.port=9101 -Dcom.sun.management.jmxremote.rmi.port=9101
            -Dcom.sun.management.jmxremote.host=127.0.0.1 -Djava.rmi.server.hostname=127.0.0.1
            -Dcom.sun.management.jmxremote.authenticate=false -Dcom.sun.management.jmxremote.ssl=false
        {{- else }}
        - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "1@localhost:9093"}
        - {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092,SECURE://:9094,CONTROLLER://localhost:9093"}
        - {name: KAFKA_ADVERTISED_LISTENERS, value: "PLAINTEXT://kafka.kafka.{{.Namespace}}.svc.cluster.local:9092,SECURE://kafka.kafka.{{.Namespace}}.svc.cluster.local:9094"}
        - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "PLAINTEXT:PLAINTEXT,SECURE:SSL,CONTROLLER:PLAINTEXT"}
        - {name: KAFKA_SSL_CLIENT_AUTH, value: required}
        - {name: KAFKA_SSL_KEYSTORE_TYPE, value: PEM}
        - {name: KAFKA_SSL_KEYSTORE_LOCATION, value: /tls/pair.pem}
        - {name: KAFKA_SSL_TRUSTSTORE_TYPE, value: PEM}
        - {name: KAFKA_SSL_TRUSTSTORE_LOCATION, value: /tls/ca.pem}
        {{- end }}
        # The consumer's rate includes the wait for its group, which would hide differences.
        - {name: KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS, value: "0"}
        # A deleted topic must not be written to disk during the next measurement.
        - {name: KAFKA_LOG_SEGMENT_DELETE_DELAY_MS, value: "1000"}
        - {name: KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS, value: "1"}
        - {name: KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR, value: "1"}
      volumeMounts:
        - {name: tls, mountPath: /tls}
  volumes:
    - name: tls
      secret: {secretName: tls}
---
apiVersion: v1
kind: Pod
metadata:
  name: client
  labels: {app: client, sidecar.istio.io/inject: "{{.Meshed}}"}
spec:
  serviceAccountName: alice
  shareProcessNamespace: true
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  containers:
    - name: client
      image: apache/kafka:{{.Version}}
      command: [tail, -f, /dev/null]
      env:
        - {name: KAFKA_JVM_PERFORMANCE_OPTS, value: -server} # the JVM's defaults, whatever the image sets
      volumeMounts:
        - {name: tls, mountPath: /tls}
  volumes:
    - name: tls
      secret: {secretName: tls}
