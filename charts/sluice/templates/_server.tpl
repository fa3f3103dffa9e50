{{- /* The parts that the webhook and the reviewer share. Each is indented for its place, and starts with a line break. */ -}}

{{- /* Takes the root context. */ -}}
{{- define "sluice.server.strategy" }}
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
{{- end }}

{{- /* The fields of the pod before its containers. Takes the root context. */ -}}
{{- define "sluice.server.pod" }}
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
{{- end }}

{{- /* Takes the root context and the ports. */ -}}
{{- define "sluice.server.args" }}
{{- $ports := index . 1 }}{{ with index . 0 }}
            - --settings=/settings/settings.yaml
            - --settings-configmap={{ include "sluice.name" . }}
            - --image={{ include "sluice.image" . }}
            - --listen=:{{ $ports.webhook }}
            - --metrics=:{{ $ports.metrics }}
            - --health=:{{ $ports.health }}
            - --drain={{ .Values.drain }}
            - --log-format={{ .Values.log.format }}
            - --log-level={{ .Values.log.level }}
{{- if .Values.policies.configMap }}
            - --policy=/policies
{{- end }}
{{- end }}
{{- end }}

{{- /* The fields of the container after env. Takes the root context, the ports and the resources. */ -}}
{{- define "sluice.server.container" }}
{{- $ports := index . 1 }}{{ $resources := index . 2 }}{{ with index . 0 }}
          ports:
            - name: webhook
              containerPort: {{ $ports.webhook }}
            - name: metrics
              containerPort: {{ $ports.metrics }}
            - name: health
              containerPort: {{ $ports.health }}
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
            {{- toYaml $resources | nindent 12 }}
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
{{- end }}
{{- end }}

{{- /* Takes the root context and the name of the server's Service. */ -}}
{{- define "sluice.server.volumes" }}
{{- $name := index . 1 }}{{ with index . 0 }}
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
            secretName: {{ $name }}-cert
{{- end }}
{{- end }}
{{- end }}

{{- /* Takes the root context and the selector labels. */ -}}
{{- define "sluice.server.scheduling" }}
{{- $selector := index . 1 }}{{ with index . 0 }}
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
              {{- $selector | nindent 14 }}
          {{- toYaml . | nindent 10 }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The spec of a Certificate. Takes the root context and the name of the server's Service. */ -}}
{{- define "sluice.server.certificate" }}
{{- $name := index . 1 }}{{ with index . 0 }}
  secretName: {{ $name }}-cert
  dnsNames:
    - {{ $name }}.{{ .Release.Namespace }}.svc
  usages: [server auth, digital signature]
  duration: {{ .Values.certificates.certManager.lifetime }}
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Always
  issuerRef:
{{- if .Values.certificates.certManager.issuerRef }}
    {{- toYaml .Values.certificates.certManager.issuerRef | nindent 4 }}
{{- else }}
    group: cert-manager.io
    kind: Issuer
    name: {{ include "sluice.name" . }}
{{- end }}
{{- end }}
{{- end }}
