# Only for the active cluster: producers write to it, and MirrorMaker reads it.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: produce}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: produce}
subjects:
  - {kind: ServiceAccount, name: checkout, namespace: shop}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: mirror-source}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: mirror-source}
subjects:
  - {kind: ServiceAccount, name: mirror, namespace: mirror}
