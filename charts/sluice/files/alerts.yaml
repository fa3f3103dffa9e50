# The reviewer exports the same metrics as the pod webhook. Alerts that are only about the webhook leave
# out the targets that also export the time of the last audit.
groups:
  - name: sluice
    rules:
      - alert: SluiceAbsent
        # absent has no labels, so one cluster of several is known from its series of the last day.
        expr: >-
          (group by (cluster) (last_over_time(sluice_panics_total[1d]) unless on (cluster, job, instance, pod) last_over_time(sluice_audit_last_complete_timestamp_seconds[1d]))
          unless group by (cluster) (sluice_panics_total unless on (cluster, job, instance, pod) sluice_audit_last_complete_timestamp_seconds))
          or absent(last_over_time(sluice_panics_total[1d]) unless on (cluster, job, instance, pod) last_over_time(sluice_audit_last_complete_timestamp_seconds[1d]))
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: No Sluice webhook pod is running, or Prometheus cannot scrape it.
          description: While the webhook is unavailable, new Kafka and ZooKeeper pods are not patched, and new broker pods that need it for mesh identity are denied. Running pods are not affected.
          runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluiceabsent
      - alert: SluiceCertificateExpiresSoon
        expr: min by (cluster, certificate) (sluice_certificate_expiry_seconds unless on (cluster, job, instance, pod) sluice_audit_last_complete_timestamp_seconds) < 86400
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: The {{ $labels.certificate }} certificate expires in {{ $value | humanizeDuration }} and has not been renewed.
          description: After it expires, the API server cannot call the webhook, and Kafka pods are admitted unpatched.
          runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluicecertificateexpiressoon
      - alert: SluiceCertificatesFailing
        expr: sum by (cluster, step) (increase(sluice_certificate_failures_total[15m])) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: Certificate management is failing at step {{ $labels.step }}.
          description: The current certificate stays valid until it expires; see sluice_certificate_expiry_seconds.
          runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluicecertificatesfailing
      - alert: SluiceNotTrusted
        expr: min by (cluster, kind) (sluice_certificate_published unless on (cluster, job, instance, pod) sluice_audit_last_complete_timestamp_seconds) == 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: The caBundle of the {{ $labels.kind }} is out of date.
          description: The API server may not trust the webhook, in which case Kafka pods are admitted unpatched.
          runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluicenottrusted
      - alert: SluiceClockOff
        expr: max by (cluster) (abs(sluice_clock_offset_seconds)) > 300
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: The clock of a node that runs Sluice differs from the API server's by {{ $value | humanizeDuration }}.
          description: Sluice uses the API server's time, but other programs on that node may be affected.
          runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluiceclockoff
      - alert: SluiceReviewsFail
        expr: sum by (cluster) (increase(sluice_admission_requests_total{outcome="failed"}[15m])) + sum by (cluster) (increase(sluice_panics_total[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: Sluice failed to review some pods or workloads, and they were admitted unchanged.
          description: This is a bug in Sluice. The webhook log lists the failed reviews by UID.
          runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluicereviewsfail
      - alert: SluiceRejects
        expr: sum by (cluster) (increase(sluice_admission_requests_total{outcome="rejected"}[15m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The webhook is receiving requests that are not valid admission reviews.
          description: Either a client other than the API server is calling it, or the reviews are too large.
          runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluicerejects
      - alert: SluiceOverloaded
        expr: sum by (cluster) (increase(sluice_admission_requests_total{path!="/review",outcome="shed"}[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: The webhook received more concurrent reviews than it can handle.
          description: It shed the excess requests, and the API server admitted those pods unpatched. Run sluice audit to find them.
          runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluiceoverloaded
      - alert: SluiceSlow
        expr: histogram_quantile(0.99, sum by (cluster, le) (rate(sluice_stage_seconds_bucket{stage="review"}[10m]) unless on (cluster, job, instance, pod) last_over_time(sluice_audit_last_complete_timestamp_seconds[10m]))) > 0.1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The 99th percentile of review latency is {{ $value | humanizeDuration }}.
          description: A review normally takes well under a millisecond. Pod creation waits for it, up to the webhook timeout.
          runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluiceslow
      - alert: SluiceFailedOpen
        expr: sum by (cluster, name) (increase(apiserver_admission_webhook_fail_open_count{name=~".+[.]sluice[.]dev",name!="settings.sluice.dev",name!="changes.sluice.dev"}[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: The API server could not reach the webhook and admitted pods or workloads without it.
          description: Pods created during the outage are unpatched; run sluice audit to find them. While the webhook is unavailable, new broker pods that need it for mesh identity are denied.
          runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluicefailedopen
      - alert: SluiceModeInvalid
        expr: sum by (cluster) (increase(sluice_skips_total{reason="sluice/invalid-mode"}[1h]) unless on (cluster, job, instance, pod) last_over_time(sluice_audit_last_complete_timestamp_seconds[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: Pods were skipped because an annotation sets an unknown mode.
          description: The API server's audit log and the Events on the pods' owners show which pods are affected.
          runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluicemodeinvalid
      - alert: SluiceSettingsBroken
        expr: max by (cluster) (sluice_settings_broken) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The Sluice settings are invalid, so the last valid settings are still in use.
          description: Later changes have no effect. The Events on the ConfigMap and sluice audit show the errors.
          runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluicesettingsbroken
      - alert: SluiceCustomRulesBroken
        expr: max by (cluster) (sluice_policies_broken) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The custom Sluice rules are invalid, so the last valid rules are still in use.
          description: Later changes have no effect. The webhook's log and the Events on its pods show the errors.
          runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluicecustomrulesbroken
