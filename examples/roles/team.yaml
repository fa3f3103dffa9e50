# Kafka's administrators delegate all names that start with "shop." to the namespace shop.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: shop-names, namespace: kafka}
rules:
  - {apiGroups: [kafka.sluice.dev], resources: [topics, groups], resourceNames: ['shop.*'], verbs: [grant]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: shop-names, namespace: kafka}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: shop-names}
subjects:
  - {kind: Group, apiGroup: rbac.authorization.k8s.io, name: 'system:serviceaccounts:shop'}
---
# The team then grants these names in its own namespace, to any service account.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: reports, namespace: shop}
rules:
  - {apiGroups: [kafka.sluice.dev], resources: [topics, groups], resourceNames: [shop.reports], verbs: [read, write]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: reports, namespace: shop}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reports}
subjects:
  - {kind: ServiceAccount, name: reports, namespace: shop}
