# Bitnami's Kafka image, including the rebuilds in bitnamilegacy, bitnamisecure and private
# registries.
#
# One entry covers all chart versions. Up to chart 23, the image generates server.properties from
# the environment. Since chart 24, the chart mounts a complete server.properties and the image
# ignores the environment. Sluice checks for the mount, not the chart version.
#
# Sources: bitnami/kafka/*/debian-*/rootfs/opt/bitnami/scripts/ in bitnami/containers (libkafka.sh,
# kafka-env.sh, kafka/entrypoint.sh, kafka/setup.sh), and bitnami/kafka in bitnami/charts.
name: bitnami-kafka
title: Bitnami Kafka
product: kafka
reference: https://github.com/bitnami/containers/tree/main/bitnami/kafka

images:
  - repository: bitnami*/kafka
  - repository: bitnami-kafka
  - repository: kafka
    tags: ["*bitnami*", "*-debian-*-r*", "*-photon-*-r*"]
  - repository: "*kafka*"
    mounts: [/bitnami/kafka, /opt/bitnami/kafka]
  - repository: kafka
    variables: [ALLOW_PLAINTEXT_LISTENER, KAFKA_KRAFT_CLUSTER_ID]
version:
  tags: ['^(?:bitnami-)?v?(\d+\.\d+(?:\.\d+)?)']

entrypoint: [/opt/bitnami/scripts/kafka/entrypoint.sh]
command: [/opt/bitnami/scripts/kafka/run.sh]
configures:
  - /opt/bitnami/scripts/kafka/entrypoint.sh
  - /opt/bitnami/scripts/kafka/setup.sh
  - /entrypoint.sh
starts:
  # run.sh passes its arguments on to Kafka. Sluice adds some only if the config is mounted.
  - program: /opt/bitnami/scripts/kafka/run.sh
    anywhere: true
    override: --override
  - program: /run.sh
    override: --override
  # The script that charts up to 23 mount. It ends by running /entrypoint.sh /run.sh.
  - program: /scripts/setup.sh
    readsEnvironment: true
configuration:
  - directory: /opt/bitnami/kafka/config
    file: server.properties
    effect: replaces
  - directory: /bitnami/kafka/config
    file: server.properties
    directoryVariable: KAFKA_MOUNTED_CONF_DIR
    effect: replaces

# A function in libkafka.sh that the chart's init container uses to edit the config file.
setters:
  - {program: kafka_server_conf_set, fileVariable: KAFKA_CONF_FILE}

# run.sh passes this as a single argument, even if it contains spaces.
flag: {variable: KAFKA_EXTRA_FLAGS, override: --override}

environment:
  sources:
    - rule:
        prefix: KAFKA_CFG_
        replace:
          - {from: _, to: .}
        respell:
          - {from: sasl.ssl, to: sasl_ssl}
          - {from: sasl.plaintext, to: sasl_plaintext}
        exclude: [KAFKA_CFG_ZOOKEEPER_CLIENTCNXNSOCKET]
    # Aliases without CFG, which override the KAFKA_CFG_ variables. The Kafka 4 images read the
    # controller bootstrap servers instead of the voters.
    - variables:
        KAFKA_CFG_ZOOKEEPER_CLIENTCNXNSOCKET: zookeeper.clientCnxnSocket
        KAFKA_ADVERTISED_LISTENERS: advertised.listeners
        KAFKA_AUTO_CREATE_TOPICS_ENABLE: auto.create.topics.enable
        KAFKA_BROKER_ID: broker.id
        KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: controller.quorum.bootstrap.servers
        KAFKA_CONTROLLER_QUORUM_VOTERS: controller.quorum.voters
        KAFKA_DEFAULT_REPLICATION_FACTOR: default.replication.factor
        KAFKA_DELETE_TOPIC_ENABLE: delete.topic.enable
        KAFKA_INTER_BROKER_LISTENER_NAME: inter.broker.listener.name
        KAFKA_LISTENERS: listeners
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: listener.security.protocol.map
        KAFKA_LOGS_DIRS: log.dirs
        KAFKA_LOG_DIRS: log.dirs
        KAFKA_LOG_FLUSH_INTERVAL_MESSAGES: log.flush.interval.messages
        KAFKA_LOG_FLUSH_INTERVAL_MS: log.flush.interval.ms
        KAFKA_LOG_MESSAGE_FORMAT_VERSION: log.message.format.version
        KAFKA_LOG_RETENTION_BYTES: log.retention.bytes
        KAFKA_LOG_RETENTION_CHECK_INTERVALS_MS: log.retention.check.intervals.ms
        KAFKA_LOG_RETENTION_HOURS: log.retention.hours
        KAFKA_LOG_SEGMENT_BYTES: log.segment.bytes
        KAFKA_MAX_MESSAGE_BYTES: message.max.bytes
        KAFKA_MESSAGE_MAX_BYTES: message.max.bytes
        KAFKA_NODE_ID: node.id
        KAFKA_NUM_IO_THREADS: num.io.threads
        KAFKA_NUM_NETWORK_THREADS: num.network.threads
        KAFKA_NUM_PARTITIONS: num.partitions
        KAFKA_NUM_RECOVERY_THREADS_PER_DATA_DIR: num.recovery.threads.per.data.dir
        KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: offsets.topic.replication.factor
        KAFKA_PROCESS_ROLES: process.roles
        KAFKA_SEGMENT_BYTES: log.segment.bytes
        KAFKA_SOCKET_RECEIVE_BUFFER_BYTES: socket.receive.buffer.bytes
        KAFKA_SOCKET_REQUEST_MAX_BYTES: socket.request.max.bytes
        KAFKA_SOCKET_SEND_BUFFER_BYTES: socket.send.buffer.bytes
        KAFKA_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM: ssl.endpoint.identification.algorithm
        KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: transaction.state.log.min.isr
        KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: transaction.state.log.replication.factor
        KAFKA_ZOOKEEPER_CONNECT: zookeeper.connect
        KAFKA_ZOOKEEPER_CONNECTION_TIMEOUT_MS: zookeeper.connection.timeout.ms
        KAFKA_ZOOKEEPER_CONNECT_TIMEOUT_MS: zookeeper.connection.timeout.ms
  fileSuffix: _FILE

defaults:
  listeners: PLAINTEXT://:9092
  log.dirs: /bitnami/kafka/data
  # The scripts edit Kafka's stock server.properties.
  offsets.topic.replication.factor: "1"
  transaction.state.log.replication.factor: "1"
  transaction.state.log.min.isr: "1"
roles:
  # Chart 24 and later. A pod without the client port is a dedicated controller.
  - {labels: {app.kubernetes.io/component: controller-eligible}, portName: client, roles: "broker,controller"}
  - {labels: {app.kubernetes.io/component: controller-eligible}, roles: controller}
kraftVariables: [KAFKA_CLUSTER_ID, KAFKA_KRAFT_CLUSTER_ID, KAFKA_INITIAL_CONTROLLERS, KAFKA_CONTROLLER_USER]
ports:
  client: 9092
  controller: 9093
serviceLinks: ignored
