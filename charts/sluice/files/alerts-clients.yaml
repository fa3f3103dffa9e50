- name: kafka-clients
  rules:
    - alert: KafkaClientRefused
      expr: sum by (cluster, client_namespace, client_account, resource, resource_name) (increase(sluice_client_requests_total{answer="denied"}[15m])) > 0
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: Kafka denies {{ $labels.client_namespace }}/{{ $labels.client_account }} access to {{ $labels.resource }} {{ $labels.resource_name }}.
        description: The client keeps retrying, so it probably needs this access. Either an ACL is missing, or the client is configured with the wrong name.
        runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#kafkaclientrefused
    - alert: KafkaClientThrottled
      expr: max by (cluster, client_namespace, client_account) ({__name__=~"kafka_server_(produce|fetch|request)_throttle_time"}) > 0
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: A quota is throttling {{ $labels.client_namespace }}/{{ $labels.client_account }}.
        description: Responses to this client are delayed, and its consumers may lag. Other clients are not affected.
        runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#kafkaclientthrottled
    - alert: KafkaClientOutdated
      expr: sum by (cluster, client_namespace, client_account) (increase(sluice_client_requests_total{deprecated="true"}[1h])) > 0
      labels:
        severity: warning
      annotations:
        summary: The client of {{ $labels.client_namespace }}/{{ $labels.client_account }} is too old for Kafka 4.
        description: It uses request versions that Kafka 4 has removed. Upgrade the client before the brokers.
        runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#kafkaclientoutdated
    - alert: KafkaLimitsBroken
      expr: max by (cluster) (sluice_limits_mistakes) > 0
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: The Kafka client limits file is invalid, so the last valid limits are still in use.
        description: Later changes have no effect. The broker log lists the invalid lines.
        runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#kafkalimitsbroken
    - alert: KafkaPluginFeatureOff
      expr: max by (cluster, namespace, feature) (sluice_plugin_feature_off) > 0
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: The plugin turned off {{ $labels.feature }} on a Kafka broker in namespace {{ $labels.namespace }}.
        description: On that broker, Kafka 4 disconnects old producers, or partition grants allow nothing. Its log has the reason.
        runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#kafkapluginfeatureoff
    - alert: KafkaIdentitySecretRejected
      # A pod that starts during a rotation is rejected for up to two minutes, which stays in the window for seven.
      expr: sum by (cluster, namespace, pod) (increase(sluice_identity_connections_total{outcome="refused",reason="wrong-secret"}[5m])) > 0
      for: 8m
      labels:
        severity: critical
      annotations:
        summary: Kafka pod {{ $labels.namespace }}/{{ $labels.pod }} keeps rejecting connections with wrong-secret.
        description: Its sidecar holds a secret that the broker no longer accepts, or a client is forging the header. A rolling restart does not fix it.
        runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#kafkaidentitysecretrejected
