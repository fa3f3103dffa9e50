# One pod and one service account per old producer. cluster old-producers builds the images.
{{- range $account, $image := .Images }}
apiVersion: v1
kind: ServiceAccount
metadata: {name: {{$account}}}
---
apiVersion: v1
kind: Pod
metadata: {name: {{$account}}}
spec:
  serviceAccountName: {{$account}}
  terminationGracePeriodSeconds: 1
  containers:
    - name: client
      image: {{$image}}
      command: [tail, -f, /dev/null]
---
{{- end }}
