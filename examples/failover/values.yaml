# Chart values, for `sluice install -f` or `helm install -f`.
settings:
  identity:
    ports: [9092, 9093, 9094]
identity:
  namespaces: [kafka, standby]
rbacSync:
  enabled: true
