# An idle pod that states a Kafka client's config. The client runs in the test and connects through it.
apiVersion: v1
kind: ServiceAccount
metadata: {name: {{.Name}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{.Name}}}
spec:
  selector: {matchLabels: {app: {{.Name}}}}
  template:
    metadata:
      labels: {app: {{.Name}}, role: client, sidecar.istio.io/inject: "{{.Sidecar}}"}
      annotations: { {{.Annotations}} }
    spec:
      serviceAccountName: {{.Name}}
      enableServiceLinks: false
      terminationGracePeriodSeconds: 1
      {{.Spec}}
      containers:
        - name: client
          image: apache/kafka:{{.Version}}
          command: [tail, -f, /dev/null]
          env:
            - {name: KAFKA_BOOTSTRAP_SERVERS, value: "{{.Bootstrap}}"}
            - {name: KAFKA_SECURITY_PROTOCOL, value: {{.Protocol}}}
            {{- with .Mechanism }}
            - {name: KAFKA_SASL_MECHANISM, value: {{.}}}
            {{- end }}
