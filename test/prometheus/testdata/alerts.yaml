# Test cases for promtool: one per alert in which it fires, and a last one in which
# none does.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - name: no webhook pod runs
    interval: 1m
    input_series: []
    alert_rule_test:
      - alertname: SluiceAbsent
        eval_time: 9m
        exp_alerts: []
      - alertname: SluiceAbsent
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "No Sluice webhook pod is running, or Prometheus cannot scrape it."}

  - name: the leader reaches one of two Kafka clusters, and its standby none
    interval: 1m
    input_series:
      - series: sluice_rbac_sync_last_success_timestamp_seconds{kafka="kafka",instance="a"}
        values: 0+60x30
      - series: sluice_rbac_sync_last_success_timestamp_seconds{kafka="kafka",instance="b"}
        values: 0x30
      - series: sluice_rbac_sync_last_success_timestamp_seconds{kafka="ledger",instance="a"}
        values: 0 60x29
    alert_rule_test:
      - alertname: SluiceRBACSyncStale
        eval_time: 15m
        exp_alerts: []
      - alertname: SluiceRBACSyncStale
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, kafka: ledger}
            exp_annotations: {summary: The ACLs of Kafka cluster ledger have stopped following the Roles.}

  - name: one of two policies fills up
    interval: 1m
    input_series:
      - series: sluice_rbac_sync_rest_policy_fill_ratio{kafka="kafka",policy="kafka/registry",instance="a"}
        values: 0.79x9 0.8x10
      - series: sluice_rbac_sync_rest_policy_fill_ratio{kafka="kafka",policy="kafka/connect",instance="a"}
        values: 0.1x20
    alert_rule_test:
      - {alertname: SluiceRESTPolicyNearlyFull, eval_time: 9m, exp_alerts: []}
      - alertname: SluiceRESTPolicyNearlyFull
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, kafka: kafka, policy: kafka/registry}
            exp_annotations: {summary: AuthorizationPolicy kafka/registry uses 80% of its capacity.}

  - name: a policy returns to shadow mode under another leader, and a new one has never left it
    interval: 1m
    input_series:
      - series: sluice_rbac_sync_rest_policy_shadow{kafka="kafka",policy="kafka/connect",instance="a"}
        values: 1x4 0x4 stale
      - series: sluice_rbac_sync_rest_policy_shadow{kafka="kafka",policy="kafka/connect",instance="b"}
        values: _x12 1x20 0x10
      - series: sluice_rbac_sync_rest_policy_shadow{kafka="kafka",policy="kafka/registry",instance="b"}
        values: _x12 1x30
    alert_rule_test:
      - {alertname: SluiceRESTPolicyBackInShadow, eval_time: 3m, exp_alerts: []}
      - alertname: SluiceRESTPolicyBackInShadow
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: critical, kafka: kafka, policy: kafka/connect}
            exp_annotations: {summary: "AuthorizationPolicy kafka/connect was enforced, and is back in shadow mode."}
      - {alertname: SluiceRESTPolicyBackInShadow, eval_time: 40m, exp_alerts: []}

  - name: no controller pod runs
    interval: 1m
    input_series: []
    alert_rule_test:
      - alertname: SluiceRBACSyncStale
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: The ACLs of Kafka cluster (unknown) have stopped following the Roles.}

  - name: one of two replicas does not get the new certificate
    interval: 1m
    input_series:
      - series: sluice_certificate_expiry_seconds{certificate="leaf",instance="a"}
        values: 80000-60x30
      - series: sluice_certificate_expiry_seconds{certificate="leaf",instance="b"}
        values: 600000-60x30
      - series: sluice_certificate_expiry_seconds{certificate="ca",instance="a"}
        values: 9000000-60x30
    alert_rule_test:
      - alertname: SluiceCertificateExpiresSoon
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: critical, certificate: leaf}
            exp_annotations: {summary: The leaf certificate expires in 21h 57m 20s and has not been renewed.}

  - name: the Secret cannot be written
    interval: 1m
    input_series:
      - series: sluice_certificate_failures_total{step="write",instance="a"}
        values: 0+1x60
      - series: sluice_certificate_failures_total{step="read",instance="a"}
        values: 7x60
    alert_rule_test:
      - alertname: SluiceCertificatesFailing
        eval_time: 20m
        exp_alerts: []
      - alertname: SluiceCertificatesFailing
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, step: write}
            exp_annotations: {summary: "Certificate management is failing at step write."}

  - name: something else writes caBundle
    interval: 1m
    input_series:
      - series: sluice_certificate_published{kind="MutatingWebhookConfiguration",instance="a"}
        values: 0x30
      - series: sluice_certificate_published{kind="MutatingWebhookConfiguration",instance="b"}
        values: 1x30
      - series: sluice_certificate_published{kind="ValidatingWebhookConfiguration",instance="a"}
        values: 1x30
    alert_rule_test:
      - alertname: SluiceNotTrusted
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: critical, kind: MutatingWebhookConfiguration}
            exp_annotations: {summary: The caBundle of the MutatingWebhookConfiguration is out of date.}

  - name: a clock is slow
    interval: 1m
    input_series:
      - series: sluice_clock_offset_seconds{instance="a"}
        values: -400x60
      - series: sluice_clock_offset_seconds{instance="b"}
        values: 0x60
    alert_rule_test:
      - alertname: SluiceClockOff
        eval_time: 31m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "The clock of a node that runs Sluice differs from the API server's by 6m 40s."}

  - name: a review failed, once
    interval: 1m
    input_series:
      - series: sluice_admission_requests_total{path="/mutate",outcome="failed",dry_run="false",instance="a"}
        values: 0x10 1x50
      - series: sluice_panics_total{instance="a"}
        values: 0x60
    alert_rule_test:
      - alertname: SluiceReviewsFail
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "Sluice failed to review some pods or workloads, and they were admitted unchanged."}
      - alertname: SluiceReviewsFail
        eval_time: 40m
        exp_alerts: []

  - name: another client keeps sending invalid requests
    interval: 1m
    input_series:
      - series: sluice_admission_requests_total{path="/validate",outcome="rejected",dry_run="false",instance="a"}
        values: 0+1x60
    alert_rule_test:
      - alertname: SluiceRejects
        eval_time: 10m
        exp_alerts: []
      - alertname: SluiceRejects
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: The webhook is receiving requests that are not valid admission reviews.}

  - name: too many reviews came at once
    interval: 1m
    input_series:
      - series: sluice_admission_requests_total{path="/mutate",outcome="shed",dry_run="false",instance="a"}
        values: 0x10 40x50
    alert_rule_test:
      - alertname: SluiceOverloaded
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: The webhook received more concurrent reviews than it can handle.}

  - name: reviews take a quarter of a second
    interval: 1m
    input_series:
      - series: sluice_stage_seconds_bucket{stage="review",le="0.1",instance="a"}
        values: 0x60
      - series: sluice_stage_seconds_bucket{stage="review",le="0.25",instance="a"}
        values: 0+10x60
      - series: sluice_stage_seconds_bucket{stage="review",le="+Inf",instance="a"}
        values: 0+10x60
    alert_rule_test:
      - alertname: SluiceSlow
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: The 99th percentile of review latency is 248.5ms.}

  - name: the API server failed open for Sluice and for Istio's injector
    interval: 1m
    input_series:
      - series: apiserver_admission_webhook_fail_open_count{name="pods.sluice.dev",type="admit",instance="api"}
        values: 0x10 3x20
      - series: apiserver_admission_webhook_fail_open_count{name="sidecar-injector.istio.io",type="admit",instance="api"}
        values: 0+1x30
    alert_rule_test:
      - alertname: SluiceFailedOpen
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, name: pods.sluice.dev}
            exp_annotations: {summary: The API server could not reach the webhook and admitted pods or workloads without it.}

  - name: an annotation says off without quotes
    interval: 1m
    input_series:
      - series: sluice_skips_total{reason="sluice/invalid-mode",instance="a"}
        values: 0x10 2x20
    alert_rule_test:
      - alertname: SluiceModeInvalid
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: Pods were skipped because an annotation sets an unknown mode.}

  - name: one of two replicas has loaded invalid settings
    interval: 1m
    input_series:
      - series: sluice_settings_broken{instance="a"}
        values: 0x5 1x10
      - series: sluice_settings_broken{instance="b"}
        values: 0x20
    alert_rule_test:
      - alertname: SluiceSettingsBroken
        eval_time: 7m
        exp_alerts: []
      - alertname: SluiceSettingsBroken
        eval_time: 9m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "The Sluice settings are invalid, so the last valid settings are still in use."}

  - name: an account keeps being denied
    interval: 1m
    input_series:
      - series: sluice_client_requests_total{answer="denied",client_namespace="shop",client_account="curious",resource="topic",resource_name="salaries",instance="a"}
        values: 0+1x60
      - series: sluice_client_requests_total{answer="allowed",client_namespace="shop",client_account="checkout",resource="topic",resource_name="orders",instance="a"}
        values: 0+100x60
    alert_rule_test:
      - alertname: KafkaClientRefused
        eval_time: 10m
        exp_alerts: []
      - alertname: KafkaClientRefused
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, client_namespace: shop, client_account: curious, resource: topic, resource_name: salaries}
            exp_annotations: {summary: Kafka denies shop/curious access to topic salaries.}

  - name: a quota throttles a producer
    interval: 1m
    input_series:
      - series: kafka_server_produce_throttle_time{client_namespace="shop",client_account="greedy",instance="a"}
        values: 900x30
      - series: kafka_server_request_throttle_time{client_namespace="shop",client_account="busy",instance="a"}
        values: 0x30
      - series: kafka_server_fetch_throttle_time{client_namespace="shop",client_account="greedy",instance="a"}
        values: 0x30
    alert_rule_test:
      - alertname: KafkaClientThrottled
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, client_namespace: shop, client_account: greedy}
            exp_annotations: {summary: A quota is throttling shop/greedy.}

  - name: a client is too old for Kafka 4
    interval: 1m
    input_series:
      - series: sluice_client_requests_total{answer="allowed",deprecated="true",client_namespace="shop",client_account="museum",instance="a"}
        values: 0x10 1+1x50
    alert_rule_test:
      - alertname: KafkaClientOutdated
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, client_namespace: shop, client_account: museum}
            exp_annotations: {summary: "The client of shop/museum is too old for Kafka 4."}

  - name: the limits file is invalid
    interval: 1m
    input_series:
      - series: sluice_limits_mistakes{instance="a"}
        values: 0x5 2x20
    alert_rule_test:
      - alertname: KafkaLimitsBroken
        eval_time: 9m
        exp_alerts: []
      - alertname: KafkaLimitsBroken
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "The Kafka client limits file is invalid, so the last valid limits are still in use."}

  - name: one broker turns partition ACLs off
    interval: 1m
    input_series:
      - series: sluice_plugin_feature_off{feature="partition-acls",namespace="kafka",instance="a"}
        values: 0x25
      - series: sluice_plugin_feature_off{feature="partition-acls",namespace="kafka",instance="b"}
        values: 0x5 1x20
      - series: sluice_plugin_feature_off{feature="old-producers",namespace="kafka",instance="b"}
        values: 0x25
    alert_rule_test:
      - alertname: KafkaPluginFeatureOff
        eval_time: 9m
        exp_alerts: []
      - alertname: KafkaPluginFeatureOff
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: kafka, feature: partition-acls}
            exp_annotations: {summary: "The plugin turned off partition-acls on a Kafka broker in namespace kafka."}

  - name: one webhook pod has invalid custom rules
    interval: 1m
    input_series:
      - series: sluice_policies_broken{instance="a"}
        values: 0x20
      - series: sluice_policies_broken{instance="b"}
        values: 0x5 1x5 0x10
    alert_rule_test:
      - {alertname: SluiceCustomRulesBroken, eval_time: 7m, exp_alerts: []}
      - alertname: SluiceCustomRulesBroken
        eval_time: 9m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "The custom Sluice rules are invalid, so the last valid rules are still in use."}
      - {alertname: SluiceCustomRulesBroken, eval_time: 14m, exp_alerts: []}

  - name: one broker keeps rejecting its sidecar's secret
    interval: 1m
    input_series:
      - series: sluice_identity_connections_total{outcome="refused",reason="wrong-secret",namespace="kafka",pod="kafka-0",instance="a"}
        values: 0x5 3+3x25
    alert_rule_test:
      - {alertname: KafkaIdentitySecretRejected, eval_time: 13m, exp_alerts: []}
      - alertname: KafkaIdentitySecretRejected
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: kafka, pod: kafka-0}
            exp_annotations: {summary: Kafka pod kafka/kafka-0 keeps rejecting connections with wrong-secret.}

  - name: a broker starts during a rotation, and clients outside the mesh keep trying
    interval: 1m
    input_series:
      - series: sluice_identity_connections_total{outcome="refused",reason="wrong-secret",namespace="kafka",pod="kafka-0",instance="a"}
        values: 0x5 20 40 60x25
      - series: sluice_identity_connections_total{outcome="refused",reason="no-header",namespace="kafka",pod="kafka-0",instance="a"}
        values: 0+9x32
    alert_rule_test:
      - {alertname: KafkaIdentitySecretRejected, eval_time: 11m, exp_alerts: []}
      - {alertname: KafkaIdentitySecretRejected, eval_time: 14m, exp_alerts: []}
      - {alertname: KafkaIdentitySecretRejected, eval_time: 30m, exp_alerts: []}

  - name: all is well
    interval: 1m
    input_series:
      - series: sluice_panics_total{instance="a"}
        values: 0x60
      - series: sluice_certificate_expiry_seconds{certificate="leaf",instance="a"}
        values: 200000-60x60
      - series: sluice_certificate_failures_total{step="write",instance="a"}
        values: 5x60
      - series: sluice_certificate_published{kind="MutatingWebhookConfiguration",instance="a"}
        values: 1x60
      - series: sluice_clock_offset_seconds{instance="a"}
        values: 2x60
      - series: sluice_admission_requests_total{path="/mutate",outcome="patched",dry_run="false",instance="a"}
        values: 0+100x60
      - series: sluice_admission_requests_total{path="/mutate",outcome="failed",dry_run="false",instance="a"}
        values: 0x60
      - series: sluice_admission_requests_total{path="/mutate",outcome="rejected",dry_run="false",instance="a"}
        values: 0x60
      - series: sluice_admission_requests_total{path="/mutate",outcome="shed",dry_run="false",instance="a"}
        values: 40x60
      - series: sluice_stage_seconds_bucket{stage="review",le="0.0001",instance="a"}
        values: 0+100x60
      - series: sluice_stage_seconds_bucket{stage="review",le="+Inf",instance="a"}
        values: 0+100x60
      - series: apiserver_admission_webhook_fail_open_count{name="pods.sluice.dev",type="admit",instance="api"}
        values: 3x60
      - series: sluice_skips_total{reason="sluice/invalid-mode",instance="a"}
        values: 2x60
      - series: sluice_settings_broken{instance="a"}
        values: 0x60
      - series: sluice_client_requests_total{answer="denied",client_namespace="shop",client_account="curious",resource="topic",resource_name="salaries",instance="a"}
        values: 7x60
      - series: sluice_client_requests_total{answer="allowed",deprecated="false",client_namespace="shop",client_account="checkout",instance="a"}
        values: 0+100x60
      - series: kafka_server_request_throttle_time{client_namespace="shop",client_account="busy",instance="a"}
        values: 0x60
      - series: sluice_limits_mistakes{instance="a"}
        values: 0x60
    alert_rule_test:
      - {alertname: SluiceAbsent, eval_time: 50m, exp_alerts: []}
      - {alertname: SluiceCertificateExpiresSoon, eval_time: 50m, exp_alerts: []}
      - {alertname: SluiceCertificatesFailing, eval_time: 50m, exp_alerts: []}
      - {alertname: SluiceNotTrusted, eval_time: 50m, exp_alerts: []}
      - {alertname: SluiceClockOff, eval_time: 50m, exp_alerts: []}
      - {alertname: SluiceReviewsFail, eval_time: 50m, exp_alerts: []}
      - {alertname: SluiceRejects, eval_time: 50m, exp_alerts: []}
      - {alertname: SluiceOverloaded, eval_time: 50m, exp_alerts: []}
      - {alertname: SluiceSlow, eval_time: 50m, exp_alerts: []}
      - {alertname: SluiceFailedOpen, eval_time: 50m, exp_alerts: []}
      - {alertname: SluiceModeInvalid, eval_time: 50m, exp_alerts: []}
      - {alertname: SluiceSettingsBroken, eval_time: 50m, exp_alerts: []}
      - {alertname: SluiceRESTPolicyNearlyFull, eval_time: 50m, exp_alerts: []}
      - {alertname: SluiceRESTPolicyBackInShadow, eval_time: 50m, exp_alerts: []}
      - {alertname: KafkaClientRefused, eval_time: 50m, exp_alerts: []}
      - {alertname: KafkaClientThrottled, eval_time: 50m, exp_alerts: []}
      - {alertname: KafkaClientOutdated, eval_time: 50m, exp_alerts: []}
      - {alertname: KafkaLimitsBroken, eval_time: 50m, exp_alerts: []}
