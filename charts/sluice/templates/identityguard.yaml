{{- include "sluice.values" . -}}
{{- if and .Values.settings.identity.ports .Values.identity.policies }}
{{- $guard := (.Files.Get "files/webhooks.yaml" | fromYaml).identity }}
# Denies a broker or controller that requests mesh identity but did not get it because the webhook
# was unavailable. The policy outlives the Helm release and the namespace: such nodes would
# otherwise restart in plaintext and be cut off from their cluster.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: sluice-identity-required
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
  annotations:
    {{- include "sluice.keep" $ | nindent 4 }}
spec:
  # An error in the policy must not block unrelated pods.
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
    {{- toYaml $guard.matchConditions | nindent 4 }}
  variables:
    {{- toYaml $guard.variables | replace "@principal-builder@" (include "sluice.principalBuilder" .) | nindent 4 }}
  validations:
    {{- toYaml $guard.validations | nindent 4 }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: sluice-identity-required
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
  annotations:
    {{- include "sluice.keep" $ | nindent 4 }}
spec:
  policyName: sluice-identity-required
  validationActions: [Deny, Audit]
{{- end }}
