{{- include "sluice.values" . -}}
{{- if .Values.replicas }}
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: {{ .Values.webhooks.mutatingName }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
  annotations:
    {{- include "sluice.webhookAnnotations" . | nindent 4 }}
{{- with lookup "admissionregistration.k8s.io/v1" "MutatingWebhookConfiguration" "" .Values.webhooks.mutatingName }}
{{ include "sluice.live.mutating" (list $ .) }}
{{- else }}
{{ include "sluice.mutatingWebhooks" . }}
{{- end }}
{{- end }}
