{{- include "sluice.values" . -}}
{{- if and (or .Values.replicas (.Values.reviewer).enabled) (eq .Values.certificates.provider "cert-manager") }}
{{- $name := include "sluice.name" . }}
{{- if not .Values.certificates.certManager.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-self-signed
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-ca
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
spec:
  isCA: true
  commonName: sluice-ca
  secretName: {{ $name }}-ca
  duration: 8760h
  # cert-manager publishes a renewed CA immediately, with no overlap. Reusing the key keeps the old
  # leaf certificate trusted until the webhook loads the new one.
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Never
  issuerRef:
    group: cert-manager.io
    kind: Issuer
    name: {{ $name }}-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
spec:
  ca:
    secretName: {{ $name }}-ca
{{- end }}
{{- if .Values.replicas }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
spec:
  {{- include "sluice.server.certificate" (list . $name) }}
{{- end }}
{{- end }}
