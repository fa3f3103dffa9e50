{{- include "sluice.values" . -}}
{{- if .Values.replicas }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "sluice.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "sluice.selector" . | nindent 4 }}
  ports:
    - name: https-webhook
      port: 443
      targetPort: webhook
    # Plain HTTP, for Prometheus.
    - name: http-metrics
      port: {{ .Values.ports.metrics }}
      targetPort: metrics
{{- end }}
