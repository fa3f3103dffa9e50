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
  strategy:
    rollingUpdate:
{{- if .Values.hostNetwork }}
      # Host ports allow only one pod per node, so an old pod must terminate first.
      maxSurge: 0
      maxUnavailable: 1
{{- else }}
      # Wait for a new pod to be ready before terminating an old one.
      maxSurge: 1
      maxUnavailable: 0
{{- end }}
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
{{- if .Values.hostNetwork }}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
{{- end }}
      # Must be longer than the drain period.
      terminationGracePeriodSeconds: 60
      securityContext:
        {{- include "sluice.podSecurityContext" . | nindent 8 }}
      containers:
        - name: sluice
          image: {{ include "sluice.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - serve
            - --settings=/settings/settings.yaml
            - --settings-configmap={{ include "sluice.name" . }}
            - --image={{ include "sluice.image" . }}
            - --listen=:{{ .Values.ports.webhook }}
            - --metrics=:{{ .Values.ports.metrics }}
            - --health=:{{ .Values.ports.health }}
            - --drain={{ .Values.drain }}
            - --log-format={{ .Values.log.format }}
            - --log-level={{ .Values.log.level }}
{{- if .Values.policies.configMap }}
            - --policy=/policies
{{- end }}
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
          ports:
            - name: webhook
              containerPort: {{ .Values.ports.webhook }}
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
            failureThreshold: 3
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: settings
              mountPath: /settings
              readOnly: true
{{- if .Values.policies.configMap }}
            - name: policies
              mountPath: /policies
              readOnly: true
{{- end }}
{{- if eq .Values.certificates.provider "cert-manager" }}
            - name: certs
              mountPath: /certs
              readOnly: true
{{- end }}
      volumes:
        - name: settings
          configMap:
            name: {{ include "sluice.name" . }}
{{- with .Values.policies.configMap }}
        - name: policies
          configMap:
            name: {{ . | quote }}
            optional: true
{{- end }}
{{- if eq .Values.certificates.provider "cert-manager" }}
        - name: certs
          secret:
            secretName: {{ include "sluice.name" . }}-cert
{{- end }}
{{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
{{- end }}
{{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
{{- end }}
{{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
{{- end }}
{{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
{{- range . }}
        - labelSelector:
            matchLabels:
              {{- include "sluice.selector" $ | nindent 14 }}
          {{- toYaml . | nindent 10 }}
{{- end }}
{{- end }}
{{- end }}
