# Chart values, for `sluice install -f` or `helm install -f`.
settings:
  identity:
    # The ports of all three listeners. The chart creates an EnvoyFilter for each.
    ports: [9092, 9093, 9094]
identity:
  # The webhook creates the Secret sluice-identity here, and rotates it on request.
  namespaces: [kafka]
