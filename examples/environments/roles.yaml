apiVersion: v1
kind: Namespace
metadata: {name: kafka, labels: {environment: prod}}
---
apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {environment: prod}}
---
apiVersion: v1
kind: Namespace
metadata: {name: sandbox, labels: {environment: dev}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: orders-writer, namespace: kafka}
rules:
  - {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [orders], verbs: [write]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: orders-writer, namespace: kafka}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: orders-writer}
subjects:
  - {kind: ServiceAccount, name: checkout, namespace: shop}
  - {kind: ServiceAccount, name: checkout, namespace: sandbox}
