{{- /* The webhooks that the values ask for. caBundle is omitted because the webhook or cert-manager owns that field. */ -}}

{{- define "sluice.mutatingWebhooks" -}}
{{- $webhooks := .Files.Get "files/webhooks.yaml" | fromYaml -}}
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

{{- define "sluice.validatingWebhooks" -}}
{{- $webhooks := .Files.Get "files/webhooks.yaml" | fromYaml -}}
webhooks:
{{- range $webhooks.validating }}
{{- if or .pods $.Values.webhooks.templates }}
  - name: {{ .name }}
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: {{ include "sluice.name" $ }}
        namespace: {{ $.Release.Namespace }}
        path: {{ .path }}
        port: 443
    # The webhook only denies what the settings require. sluice audit finds what was admitted
    # during an outage, whereas failing closed could block the fix for that outage.
    failurePolicy: Ignore
    matchConditions:
      {{- include "sluice.conditions" (list $ .matchConditions) | nindent 6 }}
    matchPolicy: Equivalent
    namespaceSelector:
      {{- include "sluice.namespaces" $ | nindent 6 }}
    rules:
      {{- toYaml .rules | nindent 6 }}
    sideEffects: {{ .sideEffects }}
    timeoutSeconds: {{ $.Values.webhooks.timeoutSeconds }}
{{- end }}
{{- end }}
{{- if (.Values.rbacSync).enabled }}
  - name: roles.sluice.dev
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: {{ include "sluice.name" . }}
        namespace: {{ .Release.Namespace }}
        path: /validate
        port: 443
    # The controller enforces who may grant what, so failing open grants nothing extra.
    failurePolicy: Ignore
    matchConditions:
      - name: concerns-kafka
        expression: >-
          has(object.metadata.annotations) && 'kafka.sluice.dev/acls' in object.metadata.annotations ||
          has(object.rules) && object.rules != null && object.rules.exists(rule, has(rule.apiGroups) && 'kafka.sluice.dev' in rule.apiGroups)
    matchPolicy: Equivalent
    namespaceSelector:
      {{- include "sluice.namespaces" . | nindent 6 }}
    rules:
      - apiGroups: [rbac.authorization.k8s.io]
        apiVersions: [v1]
        operations: [CREATE, UPDATE]
        resources: [roles, clusterroles]
        scope: "*"
    sideEffects: NoneOnDryRun
    timeoutSeconds: {{ .Values.webhooks.timeoutSeconds }}
{{- end }}
  - name: settings.sluice.dev
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: {{ include "sluice.name" . }}
        namespace: {{ .Release.Namespace }}
        path: /settings
        port: 443
    # Only the settings are validated in this namespace. If the webhook is unavailable they are
    # admitted, and it reports any errors when it loads them.
    failurePolicy: Ignore
    matchConditions:
      - name: holds-the-settings
        expression: object.metadata.name == '{{ include "sluice.name" . }}'
    matchPolicy: Equivalent
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: In
          values: [{{ .Release.Namespace | quote }}]
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE, UPDATE]
        resources: [configmaps]
        scope: Namespaced
    sideEffects: None
    timeoutSeconds: {{ .Values.webhooks.timeoutSeconds }}
{{- end }}

{{- /* The names of the validating configurations that _live.tpl splits off, separated by spaces. */ -}}
{{- define "sluice.splitConfigurations" -}}
{{- with lookup "admissionregistration.k8s.io/v1" "ValidatingWebhookConfiguration" "" .Values.webhooks.validatingName }}
  {{- include "sluice.live.splitNames" (list $ .) }}
{{- end }}
{{- end }}
