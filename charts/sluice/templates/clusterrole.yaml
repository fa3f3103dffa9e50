{{- if .Values.replicas }}
# The webhook's cluster-wide permissions. They include no Secrets.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "sluice.name" . }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
rules:
  # Whether Istio injects into a namespace, and which mode it asks for, are labels and
  # annotations. list and watch keep them in memory, since the API server waits for the
  # answer; get is for a namespace that is younger than the watch.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get, list, watch]
  # Which Service a pod's configuration means, and how its proxy reaches that, decides
  # whether it can wait for it; what it waits with has to fit the namespace's limits. list
  # and watch keep them in memory, too; get is for one that is younger than the watch.
  - apiGroups: [""]
    resources: [services, limitranges]
    verbs: [get, list, watch]
  # How a proxy reaches a Service; get, list and watch as above.
  - apiGroups: [networking.istio.io]
    resources: [destinationrules]
    verbs: [get, list, watch]
  # A broker takes the mesh's identity only on ports whose filter is there; get, list and
  # watch as above.
  - apiGroups: [networking.istio.io]
    resources: [envoyfilters]
    verbs: [get, list, watch]
  # Which of its ports demand mTLS is looked at by rules; get, list and watch as above.
  - apiGroups: [security.istio.io]
    resources: [peerauthentications]
    verbs: [get, list, watch]
  # So is how many pods of a quorum may be taken away at a time; get, list and watch as
  # above.
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch]
  # What a Kafka or ZooKeeper pod is configured with may be in a ConfigMap that the pod
  # names. get reads that one, when the pod is created; none is listed or kept.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get]
  # list finds the running Kafka nodes of one namespace: a new pod must not lose the mesh identity
  # that they have, and a Secret rotation must wait for their proxies. Pods are not watched.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
  # Owners of pods are told what was changed or found. create writes an event, patch
  # counts one that repeats itself.
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
{{- if eq .Values.certificates.provider "self-managed" }}
  # The authority that API servers are to trust is caBundle. get and watch see what is
  # there, patch writes it. Only these two objects, and never created.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: [{{ .Values.webhooks.mutatingName | quote }}]
    verbs: [get, watch, patch]
  # The same of the other configuration: get and watch see it, patch writes it.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [{{ .Values.webhooks.validatingName | quote }}]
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
