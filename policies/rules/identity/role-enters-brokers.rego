package sluice.identity

# METADATA
# title: RBAC allows running processes in broker pods
# description: |
#   Brokers that use mesh identity trust their own pod: any process in it can read the secret
#   that authenticates istio-proxy. Anyone who can exec into the pod, attach to it or add an
#   ephemeral container can impersonate any super user.
# custom:
#   rule: identity/role-enters-brokers
#   severity: warning
#   subjects: [access]
#   modes: [sidecar, ambient, none]
#   about: [way]
#   symptom: |
#     "objectRef":{"resource":"pods","namespace":"kafka","name":"kafka-0","apiVersion":"v1","subresource":"exec"}
#   signs:
#     - '"resource":"pods",..."subresource":"exec"'
#   cause: |
#     These permissions are often granted for debugging, and the ClusterRoles edit, admin and
#     cluster-admin include them. Check a user with
#     `kubectl auth can-i create pods/exec -n kafka --as=NAME`; the API server audit log shows
#     who used them. The rule checks Roles and RoleBindings in namespaces annotated with
#     sluice.dev/principal-builder: enforce. It does not detect cluster-wide grants, or
#     permission to read Secrets or create pods in the namespace, which carry the same risk.
#   fix: |
#     Run brokers in a dedicated namespace where only Kafka administrators have these
#     permissions. The ClusterRole view is enough for read-only access.
#   versions: All Kubernetes versions.
#   source: https://kubernetes.io/docs/concepts/security/rbac-good-practices/
findings contains {
	"rule": "identity/role-enters-brokers",
	"fact": "enters_pods",
	"message": sprintf("%s grants access to broker pods, which allows impersonating any super user", [input.way]),
} if {
	input.enters_pods == true
	input.pods_are_trusted == "yes"
}
