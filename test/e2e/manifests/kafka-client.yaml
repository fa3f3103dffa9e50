# One client pod per service account. The outsider has no sidecar.
{{- range .Accounts }}
apiVersion: v1
kind: ServiceAccount
metadata: {name: {{.}}}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{.}}-client
  labels: {sidecar.istio.io/inject: "{{ne . "outsider"}}"}
  annotations:
    {{- with index $ "Certificates" }}
    proxy.istio.io/config: '{"proxyMetadata": {"OUTPUT_CERTS": "{{.}}"}}'
    {{- else }}
    proxy.istio.io/config: '{"proxyMetadata": {"SECRET_TTL": "2m"}}'
    {{- end }}
spec:
  serviceAccountName: {{.}}
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  containers:
    - name: client
      image: apache/kafka:{{$.Version}}
      command: [tail, -f, /dev/null]
---
{{- end }}
