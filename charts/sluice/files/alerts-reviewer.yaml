- name: sluice-reviewer
  rules:
    - alert: SluiceOpenFindings
      # All replicas export the same values.
      expr: max by (cluster, namespace, rule) (sluice_open_findings{severity="error"}) > 0
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: Rule {{ $labels.rule }} reports errors in namespace {{ or $labels.namespace "(none)" }}.
        description: The namespace's policy report and sluice audit name the objects. Fix or waive each finding.
        runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluiceopenfindings
    - alert: SluiceAuditStale
      # The range keeps the last round of a pod that has restarted or is gone.
      expr: >-
        time() - max by (cluster) (max_over_time(sluice_audit_last_complete_timestamp_seconds[1d])) > 600
        or absent_over_time(sluice_audit_last_complete_timestamp_seconds[1d])
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: The reviewer is not running, or its audit does not complete.
        description: Policy reports and open findings are out of date. While no reviewer pod is ready, changes are admitted without a review.
        runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluiceauditstale
    - alert: SluiceReviewsUndecided
      expr: sum by (cluster) (increase(sluice_admission_requests_total{path="/review",outcome=~"undecided|shed"}[15m])) > 10
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: The reviewer admits many changes without deciding them.
        description: It reaches its deadline, is overloaded, or has a stale view of the cluster. No rule denies such a change.
        runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluicereviewsundecided
    - alert: SluiceReviewerUnreachable
      # One restart stays in the window for less than 20 minutes. Not every cluster exposes the API server's metrics.
      expr: >-
        group by (cluster) (increase(apiserver_admission_webhook_fail_open_count{name="changes.sluice.dev"}[15m]) > 0
        or ((sluice_certificate_published == 0 or sluice_certificate_expiry_seconds < 86400)
        and on (cluster, job, instance, pod) sluice_audit_last_complete_timestamp_seconds))
      for: 20m
      labels:
        severity: warning
      annotations:
        summary: The API server cannot call the reviewer, or will soon reject its certificate.
        description: Changes are then admitted without a review. The audit and the pod webhook are not affected.
        runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluicereviewerunreachable
