# The chart values that keep the demo's installation apart from any other. They override the user's.
fullnameOverride: ""
replicas: 1
drain: 0s
settings:
  mode: enforce
  # A pod annotation would also ask an existing webhook for mesh identity.
  mutators: {principal-builder: enforce}
  identity:
    ports: [19092, 19093]
webhooks:
  mutatingName: aa-sluice-demo
  validatingName: sluice-demo
  # A broker that missed this webhook would start without identity.
  failurePolicy: Fail
  timeoutSeconds: 10
  namespaceRequirements:
    - {key: kubernetes.io/metadata.name, operator: In, values: [sluice-demo]}
# All installations share the chart's EnvoyFilters and identity policies, so the demo has its own filters.
identity: {filters: false, policies: false, namespaces: [sluice-demo]}
shutdownOrder: {closeIdleTunnels: false}
admissionPolicy: {enabled: false}
guard: {enabled: false}
rbacSync:
  enabled: true
  shadow: false
  removalDelay: 0s
  clusters:
    - {namespace: sluice-demo, bootstrap: "kafka.sluice-demo:19092"}
