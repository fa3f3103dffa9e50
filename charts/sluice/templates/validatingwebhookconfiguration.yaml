{{- include "sluice.values" . -}}
{{- if .Values.replicas }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ .Values.webhooks.validatingName }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
  annotations:
    {{- include "sluice.webhookAnnotations" . | nindent 4 }}
{{- with include "sluice.splitConfigurations" . }}
    sluice.dev/split-configurations: {{ . | quote }}
{{- end }}
{{- with lookup "admissionregistration.k8s.io/v1" "ValidatingWebhookConfiguration" "" .Values.webhooks.validatingName }}
{{ include "sluice.live.validating" (list $ .) }}
{{- else }}
{{ include "sluice.validatingWebhooks" . }}
{{- end }}
{{- end }}
