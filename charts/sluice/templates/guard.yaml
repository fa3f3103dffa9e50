{{- include "sluice.values" . -}}
{{- if and .Values.replicas .Values.guard.enabled (eq .Values.settings.mode "enforce") }}
{{- $webhooks := .Files.Get "files/webhooks.yaml" | fromYaml }}
# Detects pods that should have gone through the webhook but did not. It runs in the API server, so
# it works during a webhook outage. To fix such a pod, recreate it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ include "sluice.name" . }}-guard
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
spec:
  failurePolicy: Ignore
  matchConstraints:
    namespaceSelector:
      {{- include "sluice.namespaces" . | nindent 6 }}
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
  matchConditions:
    {{- include "sluice.conditions" (list $ $webhooks.guard.matchConditions) | nindent 4 }}
  validations:
    {{- toYaml $webhooks.guard.validations | nindent 4 }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ include "sluice.name" . }}-guard
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
spec:
  policyName: {{ include "sluice.name" . }}-guard
{{- if eq .Values.guard.action "Deny" }}
  validationActions: [Deny, Audit]
{{- else }}
  validationActions: [Warn, Audit]
{{- end }}
{{- end }}
