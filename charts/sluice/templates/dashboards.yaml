{{- include "sluice.values" . -}}
{{- if and (or .Values.replicas (.Values.reviewer).enabled) .Values.metrics.dashboards.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "sluice.name" . }}-dashboards
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
{{- with .Values.metrics.dashboards.labels }}
    {{- toYaml . | nindent 4 }}
{{- end }}
data:
  sluice.json: |
    {{- .Files.Get "files/dashboards/sluice.json" | nindent 4 }}
  kafka-clients.json: |
    {{- .Files.Get "files/dashboards/kafka-clients.json" | nindent 4 }}
{{- end }}
