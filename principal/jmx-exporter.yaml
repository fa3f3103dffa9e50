# Prometheus JMX exporter rules for brokers with Sluice's plugin. The first matching rule applies, so
# put these before your other rules.
rules:
  - pattern: dev.sluice.kafka<type=mesh-identity, outcome=accepted><>Count
    name: sluice_identity_connections_total
    type: COUNTER
    labels: {outcome: accepted}
    help: Connections to listeners that use mesh identity.
  - pattern: dev.sluice.kafka<type=mesh-identity, outcome=refused, reason=(.+)><>Count
    name: sluice_identity_connections_total
    type: COUNTER
    labels: {outcome: refused, reason: $1}
    help: Connections to listeners that use mesh identity.

  # Per-client counters; see docs/monitoring.md.
  - pattern: dev.sluice.kafka<type=requests, answer=(.+), request=(\w+)(?:, version=(.+), deprecated=(.+), resource=(.+), resource-name=([^,]+))?(?:, client-namespace=([^,]+))?(?:, client-account=([^,]+))?(?:, user=([^,]+))?><>Count
    name: sluice_client_requests_total
    type: COUNTER
    labels: {answer: $1, request: $2, version: $3, deprecated: $4, resource: $5, resource_name: $6, client_namespace: $7, client_account: $8, user: $9}
    help: Authorization decisions, one per topic or other resource in a request.
  - pattern: dev.sluice.kafka<type=reads, zone=(\w+)(?:, client-namespace=([^,]+))?(?:, client-account=([^,]+))?(?:, user=([^,]+))?><>Count
    name: sluice_client_reads_total
    type: COUNTER
    labels: {zone: $1, client_namespace: $2, client_account: $3, user: $4}
    help: Partition fetches served from another zone, or whose zone is unknown.
  - pattern: dev.sluice.kafka<type=old-produce-requests, outcome=(\w+), version=(\w+)(?:, client-namespace=([^,]+))?(?:, client-account=([^,]+))?(?:, user=([^,]+))?><>Count
    name: sluice_client_old_produce_requests_total
    type: COUNTER
    labels: {outcome: $1, version: $2, client_namespace: $3, client_account: $4, user: $5}
    help: Produce requests of versions 0 to 2 that the plugin converted, or rejected as malformed or too large.
  - pattern: dev.sluice.kafka<type=feature-off, feature=(.+)><>Count
    name: sluice_plugin_feature_off
    type: GAUGE
    labels: {feature: $1}
    help: 1 if a feature that the broker config requests has turned off.
  - pattern: dev.sluice.kafka<type=left-out><>Count
    name: sluice_client_left_out_total
    type: COUNTER
    help: Client operations counted as other because sluice.clients.series was reached.
  - pattern: dev.sluice.kafka<type=audit-dropped><>Count
    name: sluice_audit_dropped_total
    type: COUNTER
    help: Audit events that were not written.
  - pattern: dev.sluice.kafka<type=limits-mistakes><>Count
    name: sluice_limits_mistakes
    type: GAUGE
    help: Errors in the client limits file.
  - pattern: kafka.network<type=RequestMetrics, name=DeprecatedRequestsPerSec, request=(.+), version=(.+), clientSoftwareName=(.+), clientSoftwareVersion=(.+)><>Count
    name: kafka_network_requestmetrics_deprecatedrequestspersec_total
    type: COUNTER
    labels: {request: $1, version: $2, clientSoftwareName: $3, clientSoftwareVersion: $4}
    help: Requests with an API version that the next major Kafka release removes.

  # Kafka's quota metrics, under the names that Strimzi's metrics reporter uses.
  - pattern: kafka.server<type=Produce(?:, client-namespace=([^,]+))?(?:, client-account=([^,]+))?(?:, user=([^,]+))?(?:, client-id=(.+))?><>byte-rate
    name: kafka_server_produce_byte_rate
    type: GAUGE
    labels: {client_namespace: $1, client_account: $2, user: $3, client_id: $4}
    help: Bytes per second produced by a client.
  - pattern: kafka.server<type=Produce(?:, client-namespace=([^,]+))?(?:, client-account=([^,]+))?(?:, user=([^,]+))?(?:, client-id=(.+))?><>throttle-time
    name: kafka_server_produce_throttle_time
    type: GAUGE
    labels: {client_namespace: $1, client_account: $2, user: $3, client_id: $4}
    help: Produce throttle time of a client, in milliseconds.
  - pattern: kafka.server<type=Fetch(?:, client-namespace=([^,]+))?(?:, client-account=([^,]+))?(?:, user=([^,]+))?(?:, client-id=(.+))?><>byte-rate
    name: kafka_server_fetch_byte_rate
    type: GAUGE
    labels: {client_namespace: $1, client_account: $2, user: $3, client_id: $4}
    help: Bytes per second fetched by a client.
  - pattern: kafka.server<type=Fetch(?:, client-namespace=([^,]+))?(?:, client-account=([^,]+))?(?:, user=([^,]+))?(?:, client-id=(.+))?><>throttle-time
    name: kafka_server_fetch_throttle_time
    type: GAUGE
    labels: {client_namespace: $1, client_account: $2, user: $3, client_id: $4}
    help: Fetch throttle time of a client, in milliseconds.
  - pattern: kafka.server<type=Request(?:, client-namespace=([^,]+))?(?:, client-account=([^,]+))?(?:, user=([^,]+))?(?:, client-id=(.+))?><>request-time
    name: kafka_server_request_request_time
    type: GAUGE
    labels: {client_namespace: $1, client_account: $2, user: $3, client_id: $4}
    help: Broker thread time used by a client, in percent of one thread.
  - pattern: kafka.server<type=Request(?:, client-namespace=([^,]+))?(?:, client-account=([^,]+))?(?:, user=([^,]+))?(?:, client-id=(.+))?><>throttle-time
    name: kafka_server_request_throttle_time
    type: GAUGE
    labels: {client_namespace: $1, client_account: $2, user: $3, client_id: $4}
    help: Throttle time from the request or controller mutation quota, in milliseconds.
  - pattern: kafka.server<type=ControllerMutation(?:, client-namespace=([^,]+))?(?:, client-account=([^,]+))?(?:, user=([^,]+))?(?:, client-id=(.+))?><>mutation-rate
    name: kafka_server_controllermutation_mutation_rate
    type: GAUGE
    labels: {client_namespace: $1, client_account: $2, user: $3, client_id: $4}
    help: Partitions per second created or deleted by a client.

  # These show whether the counters cover a whole cluster; see docs/usage.md.
  - pattern: dev.sluice.kafka<type=request-series><>Count
    name: sluice_client_request_series
    type: GAUGE
    help: Series of sluice_client_requests_total for topics and for other. Only a counting authorizer has it.
  - pattern: 'kafka.server<type=(Kafka|Controller)Server, name=ClusterId><>Value: ([\w-]+)'
    name: kafka_server_cluster_id
    type: GAUGE
    value: 1
    labels: {server: $1, kafka_cluster_id: $2}
    help: Always 1. A label has the ID of the node's Kafka cluster.
  - pattern: java.lang<type=Runtime><>StartTime
    name: kafka_server_start_time_seconds
    type: GAUGE
    valueFactor: 0.001
    help: When the node's JVM started, which resets its counters.
  - pattern: kafka.controller<type=KafkaController, name=ActiveBrokerCount><>Value
    name: kafka_controller_kafkacontroller_activebrokercount
    type: GAUGE
    help: Brokers that the controller considers active.
  - pattern: kafka.controller<type=KafkaController, name=ActiveControllerCount><>Value
    name: kafka_controller_kafkacontroller_activecontrollercount
    type: GAUGE
    help: 1 on the active controller.

  # For sizing; see docs/metrics.md.
  - pattern: kafka.server<type=KafkaRequestHandlerPool, name=RequestHandlerAvgIdlePercent><>OneMinuteRate
    name: kafka_server_request_handler_idle_ratio
    type: GAUGE
    help: Idle share of the request threads. Before Kafka 4.2, a combined node adds up its two pools.
  - pattern: kafka.server<type=KafkaRequestHandlerPool, name=BrokerRequestHandlerAvgIdlePercent><>OneMinuteRate
    name: kafka_server_broker_request_handler_idle_ratio
    type: GAUGE
    help: Idle share of the broker's request threads, since Kafka 4.2.
  - pattern: kafka.server<type=socket-server-metrics, listener=(.+), networkProcessor=(\d+)><>io-wait-ratio
    name: kafka_server_socket_server_metrics_io_wait_ratio
    type: GAUGE
    labels: {listener: $1, networkProcessor: $2}
    help: Idle share of a network thread.
  - pattern: kafka.log<type=Log, name=Size, topic=([^,]+), partition=(\d+)><>Value
    name: kafka_log_log_size
    type: GAUGE
    labels: {topic: $1, partition: $2}
    help: Size of a partition's log, in bytes.
  - pattern: kafka.server<type=ReplicaManager, name=PartitionCount><>Value
    name: kafka_server_replicamanager_partitioncount
    type: GAUGE
    help: Partitions on a broker.
  - pattern: kafka.controller<type=KafkaController, name=LastAppliedRecordOffset><>Value
    name: kafka_controller_kafkacontroller_lastappliedrecordoffset
    type: GAUGE
    help: Offset of the last metadata record that a KRaft controller applied.
