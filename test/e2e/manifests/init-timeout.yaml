# Two applications that wait for a Kafka cluster that never starts. Their service account may
# create Events, which the init container uses to report the timeout.
apiVersion: v1
kind: Service
metadata: {name: kafka}
spec:
  selector: {app: nobody}
  ports:
    - {name: tcp-kafka, port: 9092}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: events}
rules:
  - {apiGroups: [""], resources: [events], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: events}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: events}
subjects:
  - {kind: ServiceAccount, name: default, namespace: {{.Namespace}}}
{{- range $name, $native := .Sidecars }}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{$name}}
  annotations:
    sidecar.istio.io/nativeSidecar: "{{$native}}"
    sluice.dev/wait-for: kafka:9092
spec:
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  containers:
    - name: app
      image: apache/kafka:{{$.Kafka}}
      command: [tail, -f, /dev/null]
{{- end }}
