# RBAC that allows viewing brokers with mesh identity, but not exec into their pods.
apiVersion: v1
kind: Namespace
metadata:
  name: events
  labels:
    istio-injection: enabled
  annotations:
    sluice.dev/principal-builder: enforce
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: on-call
  namespace: events
rules:
  - apiGroups: [""]
    resources:
      - pods
      - pods/log
      - pods/ephemeralcontainers
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: developers
  namespace: events
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: view
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: developers
