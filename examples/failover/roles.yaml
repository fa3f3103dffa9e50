# Apply this file in the namespaces of both clusters. active.yaml and standby.yaml bind the Roles
# that depend on which cluster is active.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: consume}
rules:
  - {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [orders, 'pay.*'], verbs: [read]}
  - {apiGroups: [kafka.sluice.dev], resources: [groups], resourceNames: [checkout], verbs: [read]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: consume}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: consume}
subjects:
  - {kind: ServiceAccount, name: checkout, namespace: shop}
---
# reports may read every topic except those that start with "pay.". MirrorMaker's ACL sync would
# copy the Allow, but not the Deny.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: reports
  annotations:
    kafka.sluice.dev/acls: |
      Current ACLs for resource `ResourcePattern(resourceType=TOPIC, name=pay., patternType=PREFIXED)`:
        (principal=User:spiffe://cluster.local/ns/shop/sa/reports, host=*, operation=ALL, permissionType=DENY)
rules:
  - {apiGroups: [kafka.sluice.dev], resources: [topics], verbs: [read]}
  - {apiGroups: [kafka.sluice.dev], resources: [groups], resourceNames: [reports], verbs: [read]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: reports}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reports}
subjects:
  - {kind: ServiceAccount, name: reports, namespace: shop}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: produce}
rules:
  - {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [orders, 'pay.*'], verbs: [create, write]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: mirror-source}
rules:
  - {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [orders, 'pay.*'], verbs: [read, describeconfigs]}
  - {apiGroups: [kafka.sluice.dev], resources: [groups], resourceNames: [checkout], verbs: [describe]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: mirror-target}
rules:
  # Committing a group's offsets takes Read on the group and on its topics.
  - {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [orders, 'pay.*'], verbs: [create, write, read, alter, alterconfigs]}
  - {apiGroups: [kafka.sluice.dev], resources: [groups], resourceNames: [checkout], verbs: [read]}
  # MirrorMaker's own topics and group, which are named after the source's alias.
  - {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: ['mm2-*', active.checkpoints.internal], verbs: [create, write, read]}
  - {apiGroups: [kafka.sluice.dev], resources: [groups], resourceNames: [active-mm2], verbs: [read]}
