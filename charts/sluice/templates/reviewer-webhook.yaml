{{- include "sluice.values" . -}}
{{- if (.Values.reviewer).enabled }}
{{- $name := include "sluice.reviewer.name" . }}
# The list of webhooks never changes, so Helm can update or delete it whoever writes caBundle.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ .Values.webhooks.validatingName }}-reviewer
  labels:
    {{- include "sluice.reviewer.labels" . | nindent 4 }}
  annotations:
    {{- include "sluice.annotationsFor" (list . $name) | nindent 4 }}
{{- if not .Values.replicas }}
    # Without a MutatingWebhookConfiguration, commands find the settings here.
    sluice.dev/settings: {{ printf "%s/%s" .Release.Namespace (include "sluice.name" .) | quote }}
{{- end }}
webhooks:
  - name: changes.sluice.dev
    admissionReviewVersions: [v1]
    clientConfig:
      service:
        name: {{ $name }}
        namespace: {{ .Release.Namespace }}
        path: /review
        port: 443
    # Failing closed would block most changes in the cluster. The audit finds what was missed.
    failurePolicy: Ignore
    # An error in a condition would silently skip the webhook, so each tests for null and for
    # missing fields. object is null in a deletion, and oldObject in a creation.
    matchConditions:
      - name: not-garbage-collection
        expression: >-
          !has(request.userInfo) || !has(request.userInfo.username) || !(request.userInfo.username in [
          'system:kube-controller-manager',
          'system:serviceaccount:kube-system:namespace-controller',
          'system:serviceaccount:kube-system:generic-garbage-collector'])
      - name: not-made-by-a-controller
        expression: >-
          !(request.resource.resource in ['pods', 'jobs']) ||
          ![object != null ? object : oldObject].exists(o, o != null && has(o.metadata) && (
          has(o.metadata.ownerReferences) && o.metadata.ownerReferences.exists(owner, has(owner.controller) && owner.controller == true) ||
          request.resource.resource == 'pods' && has(o.metadata.annotations) && 'kubernetes.io/config.mirror' in o.metadata.annotations))
      - name: cluster-role-concerns-kafka
        expression: >-
          request.resource.resource != 'clusterroles' ||
          [object, oldObject].exists(o, o != null && (
          has(o.metadata) && has(o.metadata.annotations) && 'kafka.sluice.dev/acls' in o.metadata.annotations ||
          has(o.rules) && o.rules != null && o.rules.exists(rule, has(rule.apiGroups) && 'kafka.sluice.dev' in rule.apiGroups)))
    matchPolicy: Equivalent
    namespaceSelector:
      {{- include "sluice.namespaces" . | nindent 6 }}
    rules:
{{- range (.Files.Get "files/reviewer.yaml" | fromYaml).reviewed }}
      - apiGroups: [{{ .group | quote }}]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE, DELETE]
        resources: [{{ join ", " .resources }}]
        scope: "*"
{{- end }}
      # The deletion of a namespace is never blocked.
      - apiGroups: [""]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [namespaces]
        scope: "*"
      - apiGroups: [apps]
        apiVersions: ["*"]
        operations: [UPDATE]
        resources: [statefulsets/scale]
        scope: "*"
    sideEffects: None
    timeoutSeconds: {{ or .Values.reviewer.timeoutSeconds 5 }}
{{- end }}
