- name: sluice-rbac-sync
  rules:
    - alert: SluiceRBACSyncStale
      expr: >-
        time() - max by (cluster, kafka) (sluice_rbac_sync_last_success_timestamp_seconds) > 600
        or (group by (cluster) (last_over_time(sluice_rbac_sync_last_success_timestamp_seconds[1d])) unless group by (cluster) (sluice_rbac_sync_last_success_timestamp_seconds))
        or absent_over_time(sluice_rbac_sync_last_success_timestamp_seconds[1d])
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: The ACLs of Kafka cluster {{ or $labels.kafka "(unknown)" }} have stopped following the Roles.
        description: Kafka keeps enforcing its current ACLs. New RoleBindings grant nothing, and deleted ones are not revoked.
        runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluicerbacsyncstale
    - alert: SluiceRESTPolicyNearlyFull
      expr: max by (cluster, kafka, policy) (sluice_rbac_sync_rest_policy_fill_ratio) >= 0.8
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: AuthorizationPolicy {{ $labels.policy }} uses {{ $value | humanizePercentage }} of its capacity.
        description: A full policy keeps the access in force, and denies the clients of new RoleBindings.
        runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluicerestpolicynearlyfull
    - alert: SluiceRESTPolicyBackInShadow
      expr: max by (cluster, kafka, policy) (sluice_rbac_sync_rest_policy_shadow) == 1 and min by (cluster, kafka, policy) (min_over_time(sluice_rbac_sync_rest_policy_shadow[30d])) == 0
      labels:
        severity: critical
      annotations:
        summary: AuthorizationPolicy {{ $labels.policy }} was enforced, and is back in shadow mode.
        description: It denies nothing, so clients without a Role can use the REST API.
        runbook_url: https://github.com/sluice-dev/sluice/blob/main/docs/runbooks.md#sluicerestpolicybackinshadow
