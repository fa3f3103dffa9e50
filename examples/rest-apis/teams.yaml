# Kafka's administrators delegate the names that start with shop. to the namespace shop.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: shop, namespace: kafka}
rules:
- {apiGroups: [kafka.sluice.dev], resources: [topics, groups, subjects, connectors], resourceNames: ['shop.*'], verbs: [grant]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: shop, namespace: kafka}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: shop}
subjects:
- {apiGroup: rbac.authorization.k8s.io, kind: Group, name: 'system:serviceaccounts:shop'}
---
# One Role of that team: checkout writes a topic, which includes registering its schemas, and manages
# the team's connectors.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: checkout, namespace: shop}
rules:
- {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [shop.orders], verbs: [write, create]}
- {apiGroups: [kafka.sluice.dev], resources: [connectors], resourceNames: ['shop.*'], verbs: [write, delete]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: checkout, namespace: shop}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: checkout}
subjects:
- {kind: ServiceAccount, name: checkout, namespace: shop}
