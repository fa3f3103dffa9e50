# Lets checkout create, write and read the topic orders, in the cluster of examples/identity.
# A RoleBinding in Kafka's namespace may grant any name.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: checkout, namespace: kafka}
rules:
  - {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [orders], verbs: [create, write, read]}
  - {apiGroups: [kafka.sluice.dev], resources: [groups], resourceNames: [checkout], verbs: [read]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: checkout, namespace: kafka}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: checkout}
subjects:
  - {kind: ServiceAccount, name: checkout, namespace: shop}
