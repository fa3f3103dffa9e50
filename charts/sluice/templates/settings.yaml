{{- include "sluice.values" . -}}
{{- include "sluice.bounds" .Values.settings.distributions }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "sluice.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
{{- if (.Values.initOrdering).enabled }}
  annotations:
    # Lets an upgrade distinguish the chart's images.wait from one that the user pinned.
    sluice.dev/chart-wait-image: {{ include "sluice.waitImage" . | quote }}
{{- end }}
data:
  settings.yaml: |
    {{- include "sluice.settings" . | nindent 4 }}
{{- if .Values.replicas }}
---
# The webhook saves the last valid settings here, so that it can start with invalid ones.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "sluice.name" . }}-last-settings
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
{{- end }}
