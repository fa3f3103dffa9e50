# Every value has its default here. docs/values.md is made from these comments.

# -- Replaces the name of all objects, which is otherwise the release's.
fullnameOverride: ""
# -- Labels for all objects.
commonLabels: {}

image:
  # -- Where the image is.
  repository: ghcr.io/sluice-dev/sluice
  # -- Its tag. Empty follows upgrades: `sluice install` uses its own version, Helm the chart's appVersion. See [pinned images](upgrades.md#pinned-images).
  tag: ""
  # -- Its digest, as in sha256:…; wins over the tag.
  digest: ""
  # -- When nodes pull it.
  pullPolicy: IfNotPresent
# -- Names of Secrets with which nodes pull the image.
imagePullSecrets: []

# -- How many servers run. Two survive the loss of a node, and a drain. `0` is an installation without servers and webhooks, from Kubernetes 1.36 on: only what `admissionPolicy` says is left.
replicas: 2
# -- How Sluice decides: the settings file, docs/settings.schema.json is its schema. It is in the ConfigMap with the release's name, whose changes the servers take over within a minute or two, without a restart. While it is wrong, the last settings that were right stay in use. Rights, filters and match conditions that follow from settings change with an upgrade only.
settings:
  # -- `enforce` changes pods, `shadow` only says what it would change, `off` does nothing.
  mode: enforce
  # -- Modes of single mutators, as in `{service-links: off}`.
  mutators: {}
  actions:
    # -- What becomes of findings: `deny` refuses what a person submits, `warn` tells them, `audit` records, `off` drops. No action denies an object that a controller creates: its owner gets an Event.
    default: warn
    # -- Actions of single rules and groups, as in `{mesh: deny, mesh/host-port: audit}`.
    rules: {}
    # -- Actions for single namespaces, as in `{playground: {default: audit, rules: {}}}`. They go before those for all.
    namespaces: {}
  # -- Findings that are hidden, as in `[{rule: mesh/host-port, namespace: legacy, name: kafka, container: broker, reason: …, expires: "2027-01-31"}]`. All but `rule`, `reason` and `expires` may be left out. Pods can have such a list in their annotation `sluice.dev/waive`.
  waivers: []
  mesh:
    # -- Where istiod runs and its mesh configuration is read.
    rootNamespace: istio-system
    # -- Where proxies deliver: `pod-ip`, `localhost`, or `auto` for what the mesh configuration says.
    inboundDelivery: auto
  identity:
    # -- Ports on which brokers learn whom the mesh has proved, as in `[9092, 9093]`. [The mesh's identity in Kafka](identity.md) says what that takes. Further keys: `image`, which is otherwise the server's own, `imageVolume` and `assumeProxy`.
    ports: []
    # -- The trust domain. Leave it empty to use the one in the mesh config.
    trustDomain: ""
    # -- Whether brokers that take the mesh's identity tell [what their clients do](clients.md), by service account. With `limits: kafka-limits` beside it, or alone, they limit them by the ConfigMap of that name in their own namespace.
    clients: false
  # -- Rows of your own for the catalogue, written as those in [catalogue/distributions](../catalogue/distributions/README.md). The match conditions follow from them.
  distributions: []
  # -- Images of what is added to pods, as in `{wait: "ghcr.io/sluice-dev/sluice:v1.2.3", registry: mirror.example.com, pullSecrets: [mirror]}`. `wait` turns on init ordering with a pinned image, and takes precedence over `initOrdering.enabled`.
  images: {}
  initOrdering:
    # -- How long an application is held back at most, until what it depends on answers.
    timeout: 3m

initOrdering:
  # -- Whether pods [wait for their dependencies](decisions.md#what-starts-after-kafka), using the webhook's own image, which follows upgrades. Pods in every Kafka namespace must be able to pull it; for a private registry set `settings.images.pullSecrets`.
  enabled: false

log:
  # -- `json` or `text`.
  format: json
  # -- `debug`, `info`, `warn` or `error`. With `debug` there is a line for each review.
  level: info

certificates:
  # -- Who looks after the server's certificates: `self-managed`, or `cert-manager`, which has to be installed with its cainjector, and leaves its Secrets behind when Sluice goes.
  provider: self-managed
  selfManaged:
    # -- The Secret that the servers share. They make it, and no key is ever part of the chart.
    secretName: sluice-certificates
    # -- How long an authority is valid. Renewed after two thirds; an old one stays trusted until its last leaf has expired.
    caLifetime: 8760h
    # -- How long a certificate is valid. Renewed after two thirds, so that a week leaves two days to mend what keeps it from being renewed.
    lifetime: 168h
  certManager:
    # -- An issuer of your own, as in `{name: …, kind: ClusterIssuer}`. Without one the chart makes an authority of its own.
    issuerRef: {}
    # -- How long a certificate is valid.
    lifetime: 168h

webhooks:
  # -- Name of the MutatingWebhookConfiguration. The API server calls in the order of names, and this one has to come before `istio-sidecar-injector`, which reads what Sluice sets.
  mutatingName: aa-sluice
  # -- Name of the ValidatingWebhookConfiguration.
  validatingName: sluice
  # -- What the API server does without an answer. `Ignore` lets the pod through as it is: it can be mended later, while a cluster that cannot start Kafka cannot. `Fail` refuses it.
  failurePolicy: Ignore
  # -- How many seconds the API server waits. A review takes less than a millisecond; each second more is one by which every Kafka pod is late while Sluice is gone, and the time-outs of all webhooks add up.
  timeoutSeconds: 2
  # -- `IfNeeded` asks Sluice again when a later webhook, such as Istio's, has changed the pod: what concerns the proxy can only be placed once it is there.
  reinvocationPolicy: IfNeeded
  # -- Namespaces that are never sent to Sluice. Its own is always among them. Without the system's namespaces a cluster could not be mended while Sluice is down.
  excludedNamespaces: [kube-system, kube-public, kube-node-lease]
  # -- Further demands on namespaces, to introduce Sluice in one after the other: label selector requirements as in `[{key: sluice.dev/stage, operator: In, values: [one]}]`.
  namespaceRequirements: []
  # -- Whether the validating webhook also judges workloads, such as StatefulSets, when they are created or their template changes.
  templates: true

identity:
  # -- Whether there is an EnvoyFilter for each port in `settings.identity.ports`. Helm leaves them behind when Sluice, or a port, goes: brokers that rely on one would refuse everybody without it.
  filters: true
  # -- Whether, with such ports, ValidatingAdmissionPolicies keep filters and labels of running pods from being changed, and filters and the Secrets of brokers from being deleted, and refuse a broker that asks for the identity and was not seen by Sluice. They need no server.
  policies: true
  # -- Namespaces of brokers, as in `[kafka]`, in which the servers keep the Secret that brokers share with their proxies. They have to exist. The servers may read that one Secret there, and create Secrets.
  namespaces: []

policies:
  # -- Name of a ConfigMap with rules of your own (`.rego`), which the servers read, and read again when it changes. What is broken is reported, and the last rules that worked stay in use.
  configMap: ""

admissionPolicy:
  # -- Whether, from Kubernetes 1.36 on, a MutatingAdmissionPolicy makes the simple changes where no server answers: an application waits for its proxy, service links are off, ZooKeeper's quorum listens on all addresses. It needs no server. Its modes are those of `settings` when it was installed; a server that answers has the last word.
  enabled: true

guard:
  # -- Whether a ValidatingAdmissionPolicy looks for Kafka pods that Sluice did not see, because it was away. It needs no server. It is only installed while `settings.mode` is `enforce`.
  enabled: true
  # -- `Warn` tells who creates the pod, and the audit log; `Deny` refuses the pod: then no Kafka pod starts while Sluice is down.
  action: Warn

# -- Resources of a server. A pod is reviewed within microseconds, so that a small share of a CPU suffices; a CPU limit would only make it late.
resources:
  requests:
    # -- Share of a CPU that is kept free.
    cpu: 50m
    # -- Memory that is kept free.
    memory: 64Mi
  limits:
    # -- Memory beyond which the kernel ends the server.
    memory: 128Mi
# -- Where Go starts to collect garbage more often; keep it a tenth below the memory limit.
goMemoryLimit: 115MiB

podDisruptionBudget:
  # -- Whether a drain has to leave a server. It is only installed with more than one replica, since it would block every drain otherwise.
  enabled: true
  # -- How many servers may be away at a time.
  maxUnavailable: 1
# -- How servers are spread. The default: over zones and nodes where possible. `labelSelector` is filled in.
topologySpreadConstraints:
  - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway}
  - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway}
# -- Priority class of the pods, such as `system-cluster-critical`. Clusters that restrict that one with a quota refuse it outside kube-system.
priorityClassName: ""
# -- Node selector of the pods.
nodeSelector: {kubernetes.io/os: linux}
# -- Tolerations of the pods.
tolerations: []
# -- Affinity of the pods.
affinity: {}
# -- Annotations for the pods.
podAnnotations: {}
# -- Labels for the pods.
podLabels: {}
# -- Whether the API server reaches the servers over the host's network, as some managed control planes with a network plugin of their own need. A node then has room for one server, and their namespace may not demand `baseline` or `restricted` pods.
hostNetwork: false
# -- How long a server that was told to stop goes on answering, until every API server has heard of it.
drain: 10s

ports:
  # -- Port of the webhook.
  webhook: 9443
  # -- Port of `/metrics`.
  metrics: 8080
  # -- Port of `/healthz` and `/readyz`.
  health: 8081

serviceAccount:
  # -- Name of the service account; empty for the name of all objects.
  name: ""
  # -- Annotations for the service account.
  annotations: {}

networkPolicy:
  # -- Whether a NetworkPolicy lets in the webhook, probes and metrics only, and out only what goes to the API server.
  enabled: true
  # -- Who may read metrics: peers as in a NetworkPolicy. Empty for everybody.
  metricsFrom: []
  # -- Ports on which the API server listens.
  apiServerPorts: [443, 6443]

istio:
  # -- Whether the servers have a sidecar of Istio. Without one nothing of theirs depends on the mesh. With one the webhook's port goes past the proxy, because the API server is not in the mesh. In a namespace that demands `restricted` pods, as `sluice install` makes it, that takes Istio's CNI plugin: its init container is not restricted.
  sidecar: false

metrics:
  serviceMonitor:
    # -- Whether the Prometheus Operator is told to read the metrics.
    enabled: false
    # -- Labels for the ServiceMonitor.
    labels: {}
    # -- How often metrics are read.
    interval: 30s
  rules:
    # -- Whether the Prometheus Operator is given alerts. Each has a page in docs/runbooks.md.
    enabled: false
    # -- Labels for the PrometheusRule.
    labels: {}
  dashboards:
    # -- Whether there are ConfigMaps with dashboards, for Grafana's sidecar.
    enabled: false
    # -- Labels by which Grafana's sidecar finds them.
    labels: {grafana_dashboard: "1"}

test:
  # -- Namespace in which `helm test` makes its dry run of a ZooKeeper pod. It must not be an excluded one.
  namespace: default
