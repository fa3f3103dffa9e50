{{- include "sluice.values" . -}}
{{- if (.Values.rbacSync).enabled }}
{{- $name := include "sluice.rbacSync.name" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
# The controller's cluster-wide permissions. It cannot change RBAC or read Secrets.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
rules:
  # Each round uses list to read the declared permissions, and watch starts a round on a change.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles, rolebindings]
    verbs: [list, watch]
  # list finds ClusterRoles with Kafka rules, to report that they grant nothing.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    verbs: [list]
  # list finds the brokers of a Kafka cluster that has no bootstrap address.
  - apiGroups: [""]
    resources: [services]
    verbs: [list]
  # list shows which ACLs Strimzi's User Operator manages.
  - apiGroups: [kafka.strimzi.io]
    resources: [kafkas, kafkausers]
    verbs: [list]
  # get reads the UID that names the owner of the ACLs.
  - apiGroups: [""]
    resources: [namespaces]
    resourceNames: [kube-system]
    verbs: [get]
  # get reads the trust domain from the mesh config.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [istio]
    verbs: [get]
  # These keep the status for sluice acl status in each team's namespace: create and patch write it, list finds changed copies, and delete replaces one that was made immutable.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [sluice-acl-status]
    verbs: [create, patch, list, delete]
  # create reports the result on each RoleBinding.
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
---
# The controller's permissions in its own namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
rules:
  # Leader election: get reads the Lease, and update takes and renews it.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [{{ $name | quote }}]
    verbs: [get, update]
  # get and update publish its state for sluice audit and sluice verify.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [{{ printf "%s-status" $name | quote }}]
    verbs: [get, update]
  # Creates those Leases. RBAC cannot limit create to one name.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  # create reports a change of leader, and patch counts its repetitions.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
{{- $policies := dict }}
{{- range .Values.rbacSync.restPolicies }}{{ $_ := set $policies .namespace (append (or (get $policies .namespace) list) .name) }}{{ end }}
{{- range $namespace, $names := $policies }}
---
# The controller's permissions in a namespace of rbacSync.restPolicies.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-policies
  namespace: {{ $namespace | quote }}
  labels:
    {{- include "sluice.labels" $ | nindent 4 }}
rules:
  # get and patch keep the rules of the listed policies in line with the Roles.
  - apiGroups: [security.istio.io]
    resources: [authorizationpolicies]
    resourceNames: {{ toJson $names }}
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-policies
  namespace: {{ $namespace | quote }}
  labels:
    {{- include "sluice.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}-policies
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ $.Release.Namespace }}
{{- end }}
---
# Lets namespace administrators write Roles for Kafka. A ClusterRole grants nothing in Kafka.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "sluice.name" . }}-kafka-roles
  labels:
    {{- include "sluice.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  # The API server only accepts a Role from an author who holds its verbs, which may be "*".
  - apiGroups: [kafka.sluice.dev]
    resources: [topics, groups, transactionalids, subjects, connectors, adminpaths]
    verbs: ["*"]
{{- end }}
