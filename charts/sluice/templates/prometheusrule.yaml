{{- include "sluice.values" . -}}
{{- if and (or .Values.replicas (.Values.reviewer).enabled) .Values.metrics.rules.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "sluice.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
{{- with .Values.metrics.rules.labels }}
    {{- toYaml . | nindent 4 }}
{{- end }}
spec:
  {{- .Files.Get "files/alerts.yaml" | nindent 2 }}
    {{- .Files.Get "files/alerts-clients.yaml" | nindent 4 }}
{{- if (.Values.rbacSync).enabled }}
    {{- .Files.Get "files/alerts-rbac-sync.yaml" | nindent 4 }}
{{- end }}
{{- end }}
