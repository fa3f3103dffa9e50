# Only for the standby: MirrorMaker is its only writer.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: mirror-target}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: mirror-target}
subjects:
  - {kind: ServiceAccount, name: mirror, namespace: mirror}
