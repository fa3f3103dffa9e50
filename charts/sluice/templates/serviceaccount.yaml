{{- include "sluice.values" . -}}
{{- if .Values.replicas }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "sluice.serviceAccount" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
{{- with .Values.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
{{- end }}
# The webhook pods request the token explicitly, so no other pod gets it by accident.
automountServiceAccountToken: false
{{- end }}
