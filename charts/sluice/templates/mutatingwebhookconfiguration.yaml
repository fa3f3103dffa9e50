{{- if .Values.replicas }}
{{- $webhooks := .Files.Get "files/webhooks.yaml" | fromYaml }}
# caBundle is omitted because the webhook or cert-manager owns that field.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: {{ .Values.webhooks.mutatingName }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
{{- include "sluice.inject" . }}
webhooks:
{{- range $webhooks.mutating }}
  - name: {{ .name }}
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: {{ include "sluice.name" $ }}
        namespace: {{ $.Release.Namespace }}
        path: {{ .path }}
        port: 443
    failurePolicy: {{ $.Values.webhooks.failurePolicy }}
    matchConditions:
      {{- include "sluice.conditions" (list $ .matchConditions) | nindent 6 }}
    matchPolicy: Equivalent
    namespaceSelector:
      {{- include "sluice.namespaces" $ | nindent 6 }}
    reinvocationPolicy: {{ $.Values.webhooks.reinvocationPolicy }}
    rules:
      {{- toYaml .rules | nindent 6 }}
    sideEffects: {{ .sideEffects }}
    timeoutSeconds: {{ $.Values.webhooks.timeoutSeconds }}
{{- end }}
{{- end }}
