{{- include "sluice.values" . -}}
{{- if .Values.replicas }}
# The webhook's permissions in its own namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "sluice.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
rules:
  # The last valid settings: get reads them when the configured ones are invalid, and patch saves
  # them.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: ["{{ include "sluice.name" . }}-last-settings"]
    verbs: [get, patch]
{{- if eq .Values.certificates.provider "self-managed" }}
  # The certificates that all replicas share: get and watch read them, and update renews them. No
  # other Secret can be read.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [{{ .Values.certificates.selfManaged.secretName | quote }}]
    verbs: [get, watch, update]
  # Recreates that Secret if it is missing. RBAC cannot limit create to one name.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  # The Service owns the Secret, so that uninstalling Sluice deletes it. get reads the Service for
  # the owner reference.
  - apiGroups: [""]
    resources: [services]
    resourceNames: [{{ include "sluice.name" . | quote }}]
    verbs: [get]
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "sluice.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "sluice.name" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "sluice.serviceAccount" . }}
    namespace: {{ .Release.Namespace }}
---
# The webhook's permissions in the mesh root namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "sluice.name" . }}-mesh
  namespace: {{ .Values.settings.mesh.rootNamespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
rules:
  # The mesh config determines where sidecars forward inbound traffic. list and watch cache this
  # one ConfigMap.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [istio]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "sluice.name" . }}-mesh
  namespace: {{ .Values.settings.mesh.rootNamespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "sluice.name" . }}-mesh
subjects:
  - kind: ServiceAccount
    name: {{ include "sluice.serviceAccount" . }}
    namespace: {{ .Release.Namespace }}
{{- range .Values.identity.namespaces }}
---
# The webhook's permissions in namespaces whose brokers use mesh identity.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "sluice.name" $ }}-identity
  namespace: {{ . }}
  labels:
    {{- include "sluice.labels" $ | nindent 4 }}
rules:
  # The secret that brokers share with their sidecars: get reads it, and update rotates it. No
  # other Secret can be read.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [sluice-identity]
    verbs: [get, update]
  # Creates that Secret if it is missing. RBAC cannot limit create to one name.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "sluice.name" $ }}-identity
  namespace: {{ . }}
  labels:
    {{- include "sluice.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "sluice.name" $ }}-identity
subjects:
  - kind: ServiceAccount
    name: {{ include "sluice.serviceAccount" $ }}
    namespace: {{ $.Release.Namespace }}
{{- end }}
{{- end }}
