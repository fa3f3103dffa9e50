# Two brokers with a listener for each outcome of a probe, and a client for each user.
apiVersion: v1
kind: Service
metadata: {name: kafka}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: kafka}
  ports:
    - {name: tcp-plain, port: 9092}
    - {name: tcp-controller, port: 9093}
    - {name: tcp-sasl, port: 9094}
    - {name: tcp-secure, port: 9095}
    - {name: tcp-mutual, port: 9096}
    - {name: tcp-stale, port: 9097}
    - {name: tcp-swapped, port: 9098}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka}
spec:
  serviceName: kafka
  replicas: 2
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: kafka}}
  template:
    metadata:
      labels: {app: kafka}
    spec:
      enableServiceLinks: false
      terminationGracePeriodSeconds: 1
      containers:
        - name: kafka
          image: apache/kafka:{{.Version}}
          command: [/bin/sh, -c]
          args:
            - |
              export KAFKA_NODE_ID=${HOSTNAME##*-}
              domain={{.Namespace}}.svc.cluster.local
              own=$HOSTNAME.kafka.$domain other=kafka-$(expr 1 - $KAFKA_NODE_ID).kafka.$domain
              export KAFKA_ADVERTISED_LISTENERS=PLAIN://$own:9092,SASL://$own:9094,SECURE://$own:9095,MUTUAL://$own:9096,STALE://$HOSTNAME.renamed.$domain:9097,SWAPPED://$other:9098
              exec /etc/kafka/docker/run
          env:
            - {name: CLUSTER_ID, value: c2x1aWNlLWUyZS1jbHVzdA}
            - {name: KAFKA_HEAP_OPTS, value: -Xmx320M}
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
            - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: PLAIN}
            - {name: KAFKA_LISTENERS, value: "PLAIN://:9092,CONTROLLER://:9093,SASL://:9094,SECURE://:9095,MUTUAL://:9096,STALE://:9097,SWAPPED://:9098"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "PLAIN:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:SASL_PLAINTEXT,SECURE:SSL,MUTUAL:SSL,STALE:PLAINTEXT,SWAPPED:PLAINTEXT"}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@kafka-0.kafka.{{.Namespace}}.svc.cluster.local:9093,1@kafka-1.kafka.{{.Namespace}}.svc.cluster.local:9093"}
            - {name: KAFKA_INITIAL_BROKER_REGISTRATION_TIMEOUT_MS, value: "600000"}
            - {name: KAFKA_NUM_NETWORK_THREADS, value: "1"}
            - {name: KAFKA_SASL_ENABLED_MECHANISMS, value: PLAIN}
            - {name: KAFKA_LISTENER_NAME_SASL_PLAIN_SASL_JAAS_CONFIG, value: "org.apache.kafka.common.security.plain.PlainLoginModule required;"}
            - {name: KAFKA_SSL_KEYSTORE_TYPE, value: PEM}
            - {name: KAFKA_SSL_KEYSTORE_LOCATION, value: /certificates/pair.pem}
            - {name: KAFKA_SSL_TRUSTSTORE_TYPE, value: PEM}
            - {name: KAFKA_SSL_TRUSTSTORE_LOCATION, value: /certificates/ca.pem}
            - {name: KAFKA_LISTENER_NAME_MUTUAL_SSL_CLIENT_AUTH, value: required}
          resources: {requests: {cpu: 50m, memory: 256Mi}}
          volumeMounts: [{name: certificates, mountPath: /certificates}]
      volumes: [{name: certificates, secret: {secretName: certificates}}]
{{- range $name, $user := .Users }}
---
apiVersion: v1
kind: Pod
metadata: {name: {{$name}}}
spec:
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  containers:
    - name: client
      image: apache/kafka:{{$.Version}}
      command: [tail, -f, /dev/null]
      securityContext: {runAsUser: {{$user}}}
{{- end }}
