{{- include "sluice.values" . -}}
{{- if and .Values.replicas .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "sluice.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "sluice.selector" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    # No selector can match the API server, so all sources are allowed.
    - ports:
        - port: {{ .Values.ports.webhook }}
        - port: {{ .Values.ports.health }}
{{- if .Values.istio.sidecar }}
        # The sidecar's own health checks, and the kubelet probes that it forwards.
        - port: 15020
        - port: 15021
{{- end }}
    - ports:
        - port: {{ .Values.ports.metrics }}
{{- with .Values.networkPolicy.metricsFrom }}
      from:
        {{- toYaml . | nindent 8 }}
{{- end }}
  egress:
    # The API server. It is reached by IP address, so DNS is not needed.
    - ports:
{{- range .Values.networkPolicy.apiServerPorts }}
        - port: {{ . }}
{{- end }}
{{- if .Values.istio.sidecar }}
    # The sidecar needs istiod, and DNS to resolve it.
    - ports:
        - port: 15012
        - port: 53
        - port: 53
          protocol: UDP
{{- end }}
{{- end }}
