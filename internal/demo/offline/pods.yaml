apiVersion: v1
kind: Pod
metadata:
  name: zookeeper-0
  namespace: events
  labels: {app: zookeeper}
spec:
  hostname: zookeeper-0
  subdomain: zookeeper
  containers:
    - name: zookeeper
      image: bitnami/zookeeper:3.9.3
      ports:
        - {containerPort: 2181}
        - {containerPort: 2888}
        - {containerPort: 3888}
      env:
        - {name: ZOO_SERVER_ID, value: "1"}
        - {name: ZOO_SERVERS, value: "zookeeper-0.zookeeper:2888:3888::1 zookeeper-1.zookeeper:2888:3888::2 zookeeper-2.zookeeper:2888:3888::3"}
        - {name: ZOO_AUTOPURGE_INTERVAL, value: "24"}
        - {name: ALLOW_ANONYMOUS_LOGIN, value: "yes"}
        - {name: ZOO_LISTEN_ALLIPS_ENABLED, value: "no"}
---
apiVersion: v1
kind: Pod
metadata:
  name: kafka-0
  namespace: events
  labels: {app: kafka}
  annotations: {sluice.dev/principal-builder: enforce}
spec:
  hostname: kafka-0
  subdomain: kafka
  serviceAccountName: kafka
  containers:
    - name: kafka
      image: confluentinc/cp-kafka:7.9.2
      ports:
        - {containerPort: 9092}
      env:
        - {name: KAFKA_BROKER_ID, value: "0"}
        - {name: KAFKA_ZOOKEEPER_CONNECT, value: "zookeeper.events:2181"}
        - {name: KAFKA_LISTENERS, value: "CLIENTS://:9092"}
        - {name: KAFKA_ADVERTISED_LISTENERS, value: "CLIENTS://kafka-0.kafka.events.svc.cluster.local:9092"}
        - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "CLIENTS:PLAINTEXT"}
        - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: CLIENTS}
        - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: kafka.security.authorizer.AclAuthorizer}
---
# A common way to get brokers past their own authorizer. It turns off all ACLs.
apiVersion: v1
kind: Pod
metadata:
  name: open-kafka-0
  namespace: events
  labels: {app: open-kafka}
spec:
  containers:
    - name: kafka
      image: confluentinc/cp-kafka:7.9.2
      ports:
        - {containerPort: 9092}
      env:
        - {name: KAFKA_BROKER_ID, value: "0"}
        - {name: KAFKA_ZOOKEEPER_CONNECT, value: "zookeeper.events:2181/open"}
        - {name: KAFKA_ADVERTISED_LISTENERS, value: "PLAINTEXT://open-kafka.events:9092"}
        - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: kafka.security.authorizer.AclAuthorizer}
        - {name: KAFKA_SUPER_USERS, value: "User:ANONYMOUS"}
