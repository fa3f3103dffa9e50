{{- /* With --reuse-values from a chart that predates it, admissionPolicy is missing; the default applies. */ -}}
{{- $enabled := ne (print (.Values.admissionPolicy).enabled) "false" -}}
{{- $possible := .Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/MutatingAdmissionPolicy" }}
{{- if not .Values.replicas }}
{{- if .Values.settings.identity.ports }}
{{- fail "replicas: 0 leaves no server, and settings.identity.ports need one: a broker that is to take the mesh's identity is refused without it. Move the brokers back to plaintext and take the ports away first, as docs/identity.md says, or keep a replica" }}
{{- else if not (and $possible $enabled) }}
{{- fail "replicas: 0 leaves nothing but the MutatingAdmissionPolicy, which takes Kubernetes 1.36 or later and admissionPolicy.enabled; keep a replica" }}
{{- end }}
{{- end }}
{{- if and $possible $enabled }}
{{- $policy := (.Files.Get "files/webhooks.yaml" | fromYaml).policy }}
# Needs no server: the API server itself makes the simple changes. A server that answers takes
# them back first, and decides alone.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: {{ include "sluice.name" . }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
  annotations:
    # The modes are those of the settings when this was installed: sluice audit compares them.
    sluice.dev/settings: {{ .Release.Namespace }}/{{ include "sluice.name" . }}
{{- range list "hold-application" "quorum-listen" "service-links" }}
    sluice.dev/{{ . }}: {{ include "sluice.mode" (list $ .) | quote }}
{{- end }}
spec:
  # A pod without the changes can be mended, and one that was refused is an outage.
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
    {{- toYaml $policy.matchConditions | nindent 4 }}
  variables:
    {{- $variables := include "sluice.conditions" (list $ $policy.variables) }}
    {{- range list "hold-application" "quorum-listen" "service-links" }}
    {{- $variables = $variables | replace (printf "@%s@" .) (include "sluice.mode" (list $ .)) }}
    {{- end }}
    {{- $variables | nindent 4 }}
  mutations:
    {{- toYaml $policy.mutations | nindent 4 }}
  reinvocationPolicy: IfNeeded
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: {{ include "sluice.name" . }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
spec:
  policyName: {{ include "sluice.name" . }}
{{- end }}
