- name: sluice-rbac-sync
  rules:
    - alert: SluiceRBACSyncStale
      expr: time() - max by (kafka) (sluice_rbac_sync_last_success_timestamp_seconds) > 600 or absent(sluice_rbac_sync_last_success_timestamp_seconds)
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: The ACLs of Kafka cluster {{ or $labels.kafka "(unknown)" }} have stopped following the Roles.
        description: Kafka keeps enforcing its current ACLs. New RoleBindings grant nothing, and deleted ones are not revoked.
        runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluicerbacsyncstale
