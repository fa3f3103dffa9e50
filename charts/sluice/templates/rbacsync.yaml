{{- include "sluice.values" . -}}
{{- if (.Values.rbacSync).enabled }}
{{- $name := include "sluice.rbacSync.name" . }}
{{- $tokens := list }}
{{- range .Values.rbacSync.clusters }}{{ if .tokenAudience }}{{ $tokens = append $tokens . }}{{ end }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
data:
  config.yaml: |
    {{- include "sluice.rbacSync.config" . | nindent 4 }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
  annotations:
    # sluice install reads these values back, because no other field shows them.
    sluice.dev/chart-values: {{ printf "{clusters: %s, cni: %s}" (toJson (or .Values.rbacSync.clusters list)) (toJson (or .Values.istio.cni false)) | quote }}
spec:
  replicas: {{ or .Values.rbacSync.replicas 1 }}
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      {{- include "sluice.rbacSync.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "sluice.rbacSync.selector" . | nindent 8 }}
        app.kubernetes.io/part-of: sluice
        # The brokers may know the controller by its mesh identity.
        sidecar.istio.io/inject: {{ ne (toJson .Values.rbacSync.sidecar) "false" | quote }}
{{- with .Values.commonLabels }}
        {{- toYaml . | nindent 8 }}
{{- end }}
{{- with .Values.rbacSync.podLabels }}
        {{- toYaml . | nindent 8 }}
{{- end }}
      annotations:
        sluice.dev/settings-checksum: {{ include "sluice.rbacSync.config" . | sha256sum }}
{{- with .Release.Build }}
        sluice.dev/installer-version: {{ . | quote }}
{{- end }}
        # Prometheus may be outside the mesh.
        traffic.sidecar.istio.io/excludeInboundPorts: {{ .Values.ports.metrics | quote }}
        # The controller connects to the API server as soon as it starts.
        proxy.istio.io/config: '{"holdApplicationUntilProxyStarts":true}'
{{- with .Values.rbacSync.podAnnotations }}
        {{- toYaml . | nindent 8 }}
{{- end }}
    spec:
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: true
      enableServiceLinks: false
{{- with .Values.imagePullSecrets }}
      imagePullSecrets:
{{- range . }}
        - name: {{ . | quote }}
{{- end }}
{{- end }}
{{- with .Values.priorityClassName }}
      priorityClassName: {{ . | quote }}
{{- end }}
      securityContext:
        {{- include "sluice.podSecurityContext" . | nindent 8 }}
      containers:
        - name: rbac-sync
          image: {{ include "sluice.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - rbac-sync
            - --config=/config/config.yaml
            - --name={{ $name }}
            - --service-account={{ $name }}
            - --metrics=:{{ .Values.ports.metrics }}
            - --health=:{{ .Values.ports.health }}
            - --log-format={{ .Values.log.format }}
            - --log-level={{ .Values.log.level }}
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # Go's default. The CLI trades memory for speed, which does not suit a controller.
            - name: GOGC
              value: "100"
          ports:
            - name: metrics
              containerPort: {{ .Values.ports.metrics }}
            - name: health
              containerPort: {{ .Values.ports.health }}
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 2
            timeoutSeconds: 2
{{- with .Values.rbacSync.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
{{- end }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: config
              mountPath: /config
              readOnly: true
{{- range $i, $cluster := .Values.rbacSync.clusters }}
{{- if .secret }}
            - name: kafka-{{ $i }}
              mountPath: /kafka/{{ or .name .namespace }}
              readOnly: true
{{- end }}
{{- end }}
{{- if $tokens }}
            - name: tokens
              mountPath: /tokens
              readOnly: true
{{- end }}
      volumes:
{{- with $tokens }}
        - name: tokens
          projected:
            sources:
{{- range . }}
              - serviceAccountToken:
                  path: {{ or .name .namespace | quote }}
                  audience: {{ .tokenAudience | quote }}
                  # The shortest lifetime, because this is the token of a Kafka administrator.
                  expirationSeconds: 600
{{- end }}
{{- end }}
        - name: config
          configMap:
            name: {{ $name }}
{{- range $i, $cluster := .Values.rbacSync.clusters }}
{{- if .secret }}
        - name: kafka-{{ $i }}
          secret:
            secretName: {{ .secret | quote }}
{{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
{{- end }}
{{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
{{- end }}
---
# The ServiceMonitor selects this Service too.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "sluice.rbacSync.selector" . | nindent 4 }}
  ports:
    - name: http-metrics
      port: {{ .Values.ports.metrics }}
      targetPort: metrics
{{- if .Values.networkPolicy.enabled }}
---
# Egress is not limited, because the brokers may advertise any port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "sluice.rbacSync.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # The probes, and the sidecar's ports that forward them.
    - ports:
        - port: {{ .Values.ports.health }}
        - port: 15020
        - port: 15021
    - ports:
        - port: {{ .Values.ports.metrics }}
{{- with .Values.networkPolicy.metricsFrom }}
      from:
        {{- toYaml . | nindent 8 }}
{{- end }}
{{- end }}
{{- end }}
