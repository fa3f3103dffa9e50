{{- if .Policy }}
apiVersion: security.istio.io/v1
kind: AuthorizationPolicy
metadata: {name: no-bob}
spec:
  selector: {matchLabels: {app: kafka}}
  action: DENY
  rules:
    - from: [{source: {principals: [cluster.local/ns/{{.Namespace}}/sa/bob]}}]
      to: [{operation: {ports: ["9092"]}}]
{{- else }}
# Serves each module on its own port, once the test has copied it. The sidecar's agent downloads them.
apiVersion: v1
kind: Pod
metadata:
  name: modules
  labels: {sidecar.istio.io/inject: "false"}
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: server
      image: apache/kafka:{{.Version}}
      command:
        - bash
        - -c
        - |
          serve() { until test -e /tmp/copied; do sleep 0.2; done; while :; do { printf 'HTTP/1.0 200 OK\r\n\r\n'; cat "/tmp/$1"; } | nc -lN "$1"; done; }
          serve {{.Example}} & serve {{.Probe}}
{{- end }}
