# The output of these commands:
#
#   sluice acl grant --for deploy/registry -n kafka
#   sluice acl grant --for statefulset/connect -n kafka --consume shop.orders --group connect-shop.archive
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: registry-read-write-create-describeconfigs-kafkasql-jo-edf4aabd, namespace: kafka}
rules:
- {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: ["kafkasql-journal"], verbs: [read, write, create, describeconfigs]}
- {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: ["kafkasql-snapshots"], verbs: [read, write, create, describeconfigs]}
- {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: ["registry-events"], verbs: [read, write, create, describeconfigs]}
- {apiGroups: [kafka.sluice.dev], resources: [groups], resourceNames: ["apicurio-*"], verbs: [read]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: registry-read-write-create-describeconfigs-kafkasql-jo-edf4aabd, namespace: kafka}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: registry-read-write-create-describeconfigs-kafkasql-jo-edf4aabd}
subjects:
- {kind: ServiceAccount, name: registry, namespace: kafka}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: connect-read-write-create-describeconfigs-connect-conf-b3b39470, namespace: kafka}
rules:
- {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: ["connect-configs"], verbs: [read, write, create, describeconfigs]}
- {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: ["connect-offsets"], verbs: [read, write, create, describeconfigs]}
- {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: ["connect-status"], verbs: [read, write, create, describeconfigs]}
- {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: ["shop.orders"], verbs: [read]}
- {apiGroups: [kafka.sluice.dev], resources: [groups], resourceNames: ["connect-shop.archive"], verbs: [read]}
- {apiGroups: [kafka.sluice.dev], resources: [groups], resourceNames: ["kafka-connect"], verbs: [read]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: connect-read-write-create-describeconfigs-connect-conf-b3b39470, namespace: kafka}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: connect-read-write-create-describeconfigs-connect-conf-b3b39470}
subjects:
- {kind: ServiceAccount, name: connect, namespace: kafka}
