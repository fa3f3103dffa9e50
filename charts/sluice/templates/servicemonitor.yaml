{{- include "sluice.values" . -}}
{{- if and (or .Values.replicas (.Values.reviewer).enabled) .Values.metrics.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "sluice.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
{{- with .Values.metrics.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
{{- end }}
spec:
  selector:
    matchLabels:
      {{- include "sluice.selector" . | nindent 6 }}
  endpoints:
    - port: http-metrics
      interval: {{ .Values.metrics.serviceMonitor.interval }}
{{- if (.Values.reviewer).enabled }}
    - port: http-reviewer
      interval: {{ .Values.metrics.serviceMonitor.interval }}
      # The label namespace of a finding must not become the reviewer's own.
      honorLabels: true
{{- end }}
{{- end }}
