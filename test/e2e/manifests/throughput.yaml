# One broker, and a pod for Kafka's performance tools. Each pod shares its process namespace, so
# that the test can sum the CPU time including the sidecar's.
apiVersion: v1
kind: Service
metadata: {name: kafka}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: kafka}
  ports:
    - {name: tcp-kafka, port: 9092}
    - {name: tcp-secure, port: 9094}
---
apiVersion: v1
kind: Pod
metadata:
  name: kafka
  labels: {app: kafka, sidecar.istio.io/inject: "{{.Meshed}}"}
spec:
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
        - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "1@localhost:9093"}
        - {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092,SECURE://:9094,CONTROLLER://localhost:9093"}
        - {name: KAFKA_ADVERTISED_LISTENERS, value: "PLAINTEXT://kafka.kafka.{{.Namespace}}.svc.cluster.local:9092,SECURE://kafka.kafka.{{.Namespace}}.svc.cluster.local:9094"}
        - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "PLAINTEXT:PLAINTEXT,SECURE:SSL,CONTROLLER:PLAINTEXT"}
        - {name: KAFKA_SSL_CLIENT_AUTH, value: required}
        - {name: KAFKA_SSL_KEYSTORE_TYPE, value: PEM}
        - {name: KAFKA_SSL_KEYSTORE_LOCATION, value: /tls/pair.pem}
        - {name: KAFKA_SSL_TRUSTSTORE_TYPE, value: PEM}
        - {name: KAFKA_SSL_TRUSTSTORE_LOCATION, value: /tls/ca.pem}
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
