# A cluster without mesh identity. Nothing resolves its advertised names.
apiVersion: v1
kind: Pod
metadata:
  name: legacy
  labels: {sidecar.istio.io/inject: "false"}
spec:
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  containers:
    - name: kafka
      image: apache/kafka:{{.Version}}
      env:
        - {name: KAFKA_NODE_ID, value: "1"}
        - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
        - {name: KAFKA_LISTENERS, value: "OPEN://:9092,CONTROLLER://:9093,LOGIN://:9094,TLS://:9095"}
        - {name: KAFKA_ADVERTISED_LISTENERS, value: "OPEN://legacy.invalid:9092,LOGIN://legacy.invalid:9094,TLS://legacy.invalid:9095"}
        - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "OPEN:PLAINTEXT,CONTROLLER:PLAINTEXT,LOGIN:SASL_PLAINTEXT,TLS:SSL"}
        - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: OPEN}
        - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
        - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "1@localhost:9093"}
        - {name: KAFKA_SASL_ENABLED_MECHANISMS, value: PLAIN}
        - name: KAFKA_LISTENER_NAME_LOGIN_PLAIN_SASL_JAAS_CONFIG
          value: org.apache.kafka.common.security.plain.PlainLoginModule required user_carol="carol-secret";
        - {name: KAFKA_SSL_KEYSTORE_TYPE, value: PEM}
        - {name: KAFKA_SSL_KEYSTORE_KEY, value: "{{.Key}}"}
        - {name: KAFKA_SSL_KEYSTORE_CERTIFICATE_CHAIN, value: "{{.Certificate}}"}
        - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
        - {name: KAFKA_SUPER_USERS, value: "User:ANONYMOUS"}
        - {name: KAFKA_HEAP_OPTS, value: -Xmx256M}
