{{- include "sluice.values" . -}}
{{- if .Values.replicas }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "sluice.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      {{- include "sluice.selector" . | nindent 6 }}
  {{- include "sluice.server.strategy" . }}
  template:
    metadata:
      labels:
        {{- include "sluice.labels" . | nindent 8 }}
        sidecar.istio.io/inject: {{ .Values.istio.sidecar | quote }}
{{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
{{- end }}
      annotations:
        # The webhook reloads changed settings by itself. An upgrade restarts it anyway, because
        # its RBAC rules may have changed with the settings.
        sluice.dev/settings-checksum: {{ include "sluice.settings" . | sha256sum }}
{{- with .Release.Build }}
        # Replaces the pods when a new version was pushed under the same tag.
        sluice.dev/installer-version: {{ . | quote }}
{{- end }}
{{- if .Values.istio.sidecar }}
        # The API server is not in the mesh, and the webhook terminates its own TLS.
        traffic.sidecar.istio.io/excludeInboundPorts: {{ printf "%v,%v" .Values.ports.webhook .Values.ports.metrics | quote }}
        # The webhook connects to the API server as soon as it starts.
        proxy.istio.io/config: '{"holdApplicationUntilProxyStarts":true}'
{{- end }}
{{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
{{- end }}
    spec:
      serviceAccountName: {{ include "sluice.serviceAccount" . }}
      {{- include "sluice.server.pod" . }}
      containers:
        - name: sluice
          image: {{ include "sluice.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - serve
            {{- include "sluice.server.args" (list . .Values.ports) }}
{{- range .Values.identity.namespaces }}
            - --identity-namespace={{ . }}
{{- end }}
{{- if eq .Values.certificates.provider "cert-manager" }}
            - --cert=/certs/tls.crt
            - --key=/certs/tls.key
{{- else }}
            - --service={{ include "sluice.name" . }}
            - --certificate-secret={{ .Values.certificates.selfManaged.secretName }}
            - --ca-lifetime={{ .Values.certificates.selfManaged.caLifetime }}
            - --cert-lifetime={{ .Values.certificates.selfManaged.lifetime }}
            - --mutating-configuration={{ .Values.webhooks.mutatingName }}
            - --validating-configuration={{ .Values.webhooks.validatingName }}
{{- end }}
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # Empty if the cluster does not add zone labels to pods, so brokers cannot learn their
            # zone.
            - name: POD_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
{{- with .Values.goMemoryLimit }}
            - name: GOMEMLIMIT
              value: {{ . | quote }}
{{- end }}
          {{- include "sluice.server.container" (list . .Values.ports .Values.resources) }}
      {{- include "sluice.server.volumes" (list . (include "sluice.name" .)) }}
      {{- include "sluice.server.scheduling" (list . (include "sluice.selector" .)) }}
{{- end }}
