{{- include "sluice.values" . -}}
{{- if .Values.replicas }}
# The webhook's cluster-wide permissions. They include no Secrets.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "sluice.name" . }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
rules:
  # Namespace labels and annotations determine sidecar injection and the Sluice mode. list and
  # watch fill a cache, to keep admission fast; get covers a namespace not yet in the cache.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list, watch]
  # Init ordering resolves the Services in a pod's configuration, and its init container must fit
  # the namespace's LimitRanges. list and watch fill a cache; get covers newer objects.
  - apiGroups: [""]
    resources: [services, limitranges]
    verbs: [get, list, watch]
  # DestinationRules determine how a proxy connects to a Service; get, list and watch as above.
  - apiGroups: [networking.istio.io]
    resources: [destinationrules]
    verbs: [get, list, watch]
  # A broker only gets mesh identity on ports that have an EnvoyFilter; get, list and watch as
  # above.
  - apiGroups: [networking.istio.io]
    resources: [envoyfilters]
    verbs: [get, list, watch]
  # A Sidecar with ingress listeners can stop the identity header; get, list and watch as above.
  - apiGroups: [networking.istio.io]
    resources: [sidecars]
    verbs: [get, list, watch]
  # Rules check which ports require mTLS; get, list and watch as above.
  - apiGroups: [security.istio.io]
    resources: [peerauthentications]
    verbs: [get, list, watch]
  # Rules check how many quorum members can be evicted at once; get, list and watch as above.
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch]
  # A Kafka or ZooKeeper pod's configuration may be in a ConfigMap that it refers to. get reads
  # that ConfigMap when the pod is created. ConfigMaps are not listed or cached.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get]
  # list finds the running Kafka nodes of one namespace: a new pod must not lose the mesh identity
  # that they have, and a Secret rotation must wait for their proxies. Pods are not watched.
  # If a Sidecar omits a broker's port, list also finds istiod, whose environment decides the effect.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  # Changes and findings are reported as Events on a pod's owner. create writes an Event, and patch
  # counts its repetitions.
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
{{- if eq .Values.certificates.provider "self-managed" }}
  # The webhook publishes its CA in caBundle. get and watch read it, and patch updates it. Access
  # is limited to these two objects, which the webhook cannot create.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: [{{ .Values.webhooks.mutatingName | quote }}]
    verbs: [get, watch, patch]
  # The same for the validating configuration: get and watch read caBundle, and patch updates it.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [{{ .Values.webhooks.validatingName | quote }}{{ with include "sluice.splitConfigurations" . }}{{ range splitList " " . }}, {{ . | quote }}{{ end }}{{ end }}]
    verbs: [get, watch, patch]
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "sluice.name" . }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "sluice.name" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "sluice.serviceAccount" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
