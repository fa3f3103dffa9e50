{{- include "sluice.values" . -}}
{{- if (.Values.reviewer).enabled }}
{{- $name := include "sluice.reviewer.name" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "sluice.reviewer.metadata" . | nindent 2 }}
automountServiceAccountToken: false
---
# The reviewer's cluster-wide permissions. They include no Secrets.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels:
    {{- include "sluice.reviewer.labels" . | nindent 4 }}
rules:
{{- range (.Files.Get "files/reviewer.yaml" | fromYaml).watched }}
  # Rules read these kinds of {{ or .group "the core group" }}: list and watch cache them, and get covers newer objects.
  - apiGroups: [{{ .group | quote }}]
    resources: [{{ join ", " .resources }}]
    verbs: [get, list, watch]
{{- end }}
  # The audit checks the order of the webhooks and Sluice's admission policy, which list finds.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations, validatingwebhookconfigurations, mutatingadmissionpolicies]
    verbs: [list]
  # The pod webhook's configuration names its Service and settings, and get reads it.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: [{{ .Values.webhooks.mutatingName | quote }}]
    verbs: [get]
  # The audit uses list to count how often an operator replaces a pod. No Events are written.
  - apiGroups: [""]
    resources: [events]
    verbs: [list]
  # A StrimziPodSet holds each pod as it was before admission; get reads one, and list all.
  - apiGroups: [core.strimzi.io]
    resources: [strimzipodsets]
    verbs: [get, list]
  # Each namespace with findings has a report: get, list and watch read it, create and update write
  # it, and delete removes it.
  - apiGroups: [openreports.io]
    resources: [reports]
    verbs: [get, list, watch, create, update, delete]
  # The same for the older API: get, list, watch, create, update and delete.
  - apiGroups: [wgpolicyk8s.io]
    resources: [policyreports]
    verbs: [get, list, watch, create, update, delete]
{{- if eq .Values.certificates.provider "self-managed" }}
  # Each pod adds its CA to caBundle: get and watch read it, and patch updates it.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: ["{{ .Values.webhooks.validatingName }}-reviewer"]
    verbs: [get, watch, patch]
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "sluice.reviewer.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
{{- if (.Values.rbacSync).enabled }}
{{- $controller := include "sluice.rbacSync.name" . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "sluice.reviewer.metadata" . | nindent 2 }}
rules:
  # The audit uses get to read the leader and the status of the Roles controller.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [{{ $controller | quote }}, "{{ $controller }}-status"]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "sluice.reviewer.metadata" . | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- end }}
