{{- define "sluice.reviewer.name" -}}
{{- $name := printf "%s-reviewer" (include "sluice.name" .) }}
{{- if gt (len $name) 63 }}{{ fail "reviewer.enabled needs a release name or fullnameOverride of at most 54 characters" }}{{ end }}
{{- $name }}
{{- end }}

{{- /* Selector labels for the reviewer's pods. The webhook's selector must not match them. */ -}}
{{- define "sluice.reviewer.selector" -}}
app.kubernetes.io/name: sluice-reviewer
app.kubernetes.io/instance: {{ include "sluice.name" . }}
{{- end }}

{{- /* The labels of the reviewer's objects. sluice install and sluice audit find them by the last one. */ -}}
{{- define "sluice.reviewer.labels" -}}
{{ include "sluice.labels" . }}
sluice.dev/component: reviewer
{{- end }}

{{- /* The metadata of the reviewer's objects in its namespace. */ -}}
{{- define "sluice.reviewer.metadata" -}}
name: {{ include "sluice.reviewer.name" . }}
namespace: {{ .Release.Namespace }}
labels:
  {{- include "sluice.reviewer.labels" . | nindent 2 }}
{{- end }}

{{- /* Takes the root context and a key of ports. On the host network, a reviewer must fit on a node that runs a webhook pod. */ -}}
{{- define "sluice.reviewer.port" -}}
{{- $values := (index . 0).Values }}
{{- add (index $values.ports (index . 1)) (ternary 10 0 (not (not $values.hostNetwork))) }}
{{- end }}

{{- /* What the pod webhook validates, so that the reviewer does not report it again. */ -}}
{{- define "sluice.reviewer.podWebhook" -}}
{{- if .Values.replicas }}pods{{ if .Values.webhooks.templates }},templates{{ end }}{{ if (.Values.rbacSync).enabled }},roles{{ end }}{{ end }}
{{- end }}
