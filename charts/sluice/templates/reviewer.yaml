{{- include "sluice.values" . -}}
{{- if (.Values.reviewer).enabled }}
{{- $name := include "sluice.reviewer.name" . }}
{{- $selector := include "sluice.reviewer.selector" . }}
{{- $replicas := int (or .Values.reviewer.replicas 1) }}
{{- $ports := dict }}
{{- range list "webhook" "metrics" "health" }}{{ $_ := set $ports . (include "sluice.reviewer.port" (list $ .)) }}{{ end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "sluice.reviewer.metadata" . | nindent 2 }}
spec:
  replicas: {{ $replicas }}
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      {{- $selector | nindent 6 }}
  {{- include "sluice.server.strategy" . }}
  template:
    metadata:
      labels:
        {{- $selector | nindent 8 }}
        app.kubernetes.io/part-of: sluice
        # It must keep answering when a change has broken the mesh.
        sidecar.istio.io/inject: "false"
{{- with merge dict (or .Values.reviewer.podLabels dict) (or .Values.commonLabels dict) }}
        {{- toYaml . | nindent 8 }}
{{- end }}
      annotations:
        sluice.dev/settings-checksum: {{ include "sluice.settings" . | sha256sum }}
{{- with .Release.Build }}
        sluice.dev/installer-version: {{ . | quote }}
{{- end }}
{{- with .Values.reviewer.podAnnotations }}
        {{- toYaml . | nindent 8 }}
{{- end }}
    spec:
      serviceAccountName: {{ $name }}
      {{- include "sluice.server.pod" . }}
      containers:
        - name: reviewer
          image: {{ include "sluice.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - reviewer
            {{- include "sluice.server.args" (list . $ports) }}
            - --service={{ $name }}
            - --validating-configuration={{ .Values.webhooks.validatingName }}-reviewer
            - --mutating-configuration={{ .Values.webhooks.mutatingName }}
            - --pod-validating-configuration={{ .Values.webhooks.validatingName }}
{{- if eq .Values.certificates.provider "cert-manager" }}
            - --cert=/certs/tls.crt
            - --key=/certs/tls.key
{{- end }}
            - --pod-webhook={{ include "sluice.reviewer.podWebhook" . }}
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
{{- with .Values.reviewer.goMemoryLimit }}
            - name: GOMEMLIMIT
              value: {{ . | quote }}
{{- end }}
          {{- include "sluice.server.container" (list . $ports (or .Values.reviewer.resources dict)) }}
      {{- include "sluice.server.volumes" (list . $name) }}
      {{- include "sluice.server.scheduling" (list . $selector) }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "sluice.reviewer.metadata" . | nindent 2 }}
spec:
  selector:
    {{- $selector | nindent 4 }}
  ports:
    - name: https-webhook
      port: 443
      targetPort: webhook
    # The ServiceMonitor scrapes this name with honorLabels.
    - name: http-reviewer
      port: {{ $ports.metrics }}
      targetPort: metrics
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "sluice.reviewer.metadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- $selector | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    # No selector can match the API server, so all sources are allowed.
    - ports:
        - port: {{ $ports.webhook }}
        - port: {{ $ports.health }}
    - ports:
        - port: {{ $ports.metrics }}
{{- with .Values.networkPolicy.metricsFrom }}
      from:
        {{- toYaml . | nindent 8 }}
{{- end }}
  egress:
    # The API server.
    - ports:
{{- range .Values.networkPolicy.apiServerPorts }}
        - port: {{ . }}
{{- end }}
{{- end }}
{{- if and .Values.podDisruptionBudget.enabled (gt $replicas 1) }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "sluice.reviewer.metadata" . | nindent 2 }}
spec:
  maxUnavailable: {{ .Values.podDisruptionBudget.maxUnavailable }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- $selector | nindent 6 }}
{{- end }}
{{- if eq .Values.certificates.provider "cert-manager" }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "sluice.reviewer.metadata" . | nindent 2 }}
spec:
  {{- include "sluice.server.certificate" (list . $name) }}
{{- end }}
{{- end }}
