apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: operations
  namespace: kafka
  annotations:
    kafka.sluice.dev/acls: |
      Current ACLs for resource `ResourcePattern(resourceType=TOPIC, name=audit, patternType=LITERAL)`:
      (principal=User:guest, host=*, operation=READ, permissionType=DENY)
rules:
- {apiGroups: [kafka.sluice.dev], resources: [clusters], verbs: [describe]}
- {apiGroups: [kafka.sluice.dev], resources: [topics, groups], resourceNames: ['shop.*'], verbs: [grant]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: orders, namespace: shop}
rules:
- {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [shop.orders], verbs: [write]}
- {apiGroups: ['*'], resources: [configmaps], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: billing, namespace: kafka}
rules:
- {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: ['billing.*'], verbs: [grant-read, grant-write]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: billing, namespace: kafka}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: billing}
subjects:
- {kind: Group, name: 'system:serviceaccounts:billing'}
