# Test cases for promtool: the reviewer, and several clusters in one Prometheus.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - name: the reviewer neither hides a missing webhook nor raises its alerts
    interval: 1m
    input_series:
      - series: sluice_audit_last_complete_timestamp_seconds{instance="r"}
        values: 0+60x40
      - series: sluice_stage_seconds_bucket{stage="review",le="+Inf",instance="r"}
        values: 0+9x40
      - series: sluice_stage_seconds_bucket{stage="review",le="0.25",instance="r"}
        values: 0+9x40
      - series: sluice_panics_total{instance="r"}
        values: 0x40
      - series: sluice_certificate_expiry_seconds{certificate="leaf",instance="r"}
        values: 100x40
      - series: sluice_certificate_published{kind="ValidatingWebhookConfiguration",instance="r"}
        values: 0x40
      - series: sluice_admission_requests_total{path="/review",outcome="shed",instance="r"}
        values: 0+9x40
      - series: apiserver_admission_webhook_fail_open_count{name="changes.sluice.dev"}
        values: 0+1x40
    alert_rule_test:
      - alertname: SluiceAbsent
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "No Sluice webhook pod is running, or Prometheus cannot scrape it."}
      - {alertname: SluiceCertificateExpiresSoon, eval_time: 30m, exp_alerts: []}
      - {alertname: SluiceNotTrusted, eval_time: 30m, exp_alerts: []}
      - {alertname: SluiceSlow, eval_time: 30m, exp_alerts: []}
      - {alertname: SluiceOverloaded, eval_time: 30m, exp_alerts: []}
      - {alertname: SluiceFailedOpen, eval_time: 30m, exp_alerts: []}
      - {alertname: SluiceAuditStale, eval_time: 30m, exp_alerts: []}
      - alertname: SluiceReviewerUnreachable
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "The API server cannot call the reviewer, or will soon reject its certificate."}

  - name: one of two clusters loses its webhook, its reviewer and its controller
    interval: 1m
    input_series:
      - series: sluice_panics_total{instance="a",cluster="east"}
        values: 0x40
      - series: sluice_audit_last_complete_timestamp_seconds{instance="r",cluster="east"}
        values: 0+60x40
      - series: sluice_rbac_sync_last_success_timestamp_seconds{kafka="kafka",cluster="east"}
        values: 0+60x40
      - series: sluice_panics_total{instance="a",cluster="west"}
        values: 0x4 stale
      - series: sluice_audit_last_complete_timestamp_seconds{instance="r",cluster="west"}
        values: 0+60x4 stale
      - series: sluice_rbac_sync_last_success_timestamp_seconds{kafka="kafka",cluster="west"}
        values: 0+60x4 stale
    alert_rule_test:
      - alertname: SluiceAbsent
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: west}
            exp_annotations: {summary: "No Sluice webhook pod is running, or Prometheus cannot scrape it."}
      - {alertname: SluiceAuditStale, eval_time: 18m, exp_alerts: []}
      - alertname: SluiceAuditStale
        eval_time: 21m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: west}
            exp_annotations: {summary: "The reviewer is not running, or its audit does not complete."}
      - alertname: SluiceRBACSyncStale
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: west}
            exp_annotations: {summary: "The ACLs of Kafka cluster (unknown) have stopped following the Roles."}

  - name: no reviewer runs
    interval: 1m
    input_series: []
    alert_rule_test:
      - alertname: SluiceAuditStale
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "The reviewer is not running, or its audit does not complete."}

  - name: the reviewer restarts once
    interval: 1m
    input_series:
      - series: sluice_audit_last_complete_timestamp_seconds{instance="r"}
        values: 0+60x19 0x6 1620+60x30
      - series: apiserver_admission_webhook_fail_open_count{name="changes.sluice.dev"}
        values: 0x20 3x40
      - series: sluice_certificate_published{kind="ValidatingWebhookConfiguration",instance="a"}
        values: 0x60
    alert_rule_test:
      - {alertname: SluiceAuditStale, eval_time: 26m, exp_alerts: []}
      - {alertname: SluiceReviewerUnreachable, eval_time: 34m, exp_alerts: []}
      - {alertname: SluiceReviewerUnreachable, eval_time: 42m, exp_alerts: []}

  - name: two replicas report an error and a warning
    interval: 1m
    input_series:
      - series: sluice_open_findings{rule="mesh/client-cut-off",severity="error",namespace="shop",instance="r"}
        values: 2x20
      - series: sluice_open_findings{rule="mesh/client-cut-off",severity="error",namespace="shop",instance="s"}
        values: 2x20
      - series: sluice_open_findings{rule="mesh/host-port",severity="warning",namespace="shop"}
        values: 1x20
    alert_rule_test:
      - {alertname: SluiceOpenFindings, eval_time: 14m, exp_alerts: []}
      - alertname: SluiceOpenFindings
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, rule: mesh/client-cut-off}
            exp_annotations: {summary: "Rule mesh/client-cut-off reports errors in namespace shop."}

  - name: a few reviews are undecided, and then many
    interval: 1m
    input_series:
      - series: sluice_admission_requests_total{path="/review",outcome="undecided"}
        values: 0x4 3x15 10+5x20
    alert_rule_test:
      - {alertname: SluiceReviewsUndecided, eval_time: 18m, exp_alerts: []}
      - alertname: SluiceReviewsUndecided
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "The reviewer admits many changes without deciding them."}
