package sluice.acl

# METADATA
# title: The Roles controller cannot connect to Kafka
# description: |
#   The controller that turns Roles into ACLs is a Kafka client in Sluice's namespace. While it is
#   cut off, new RoleBindings grant nothing, and deleted ones are not revoked. Without its
#   Deployment, the rule needs the settings roles.controller and roles.namespaces, or an exported context.
# custom:
#   rule: acl/controller-cut-off
#   severity: error
#   subjects: [connection]
#   modes: [sidecar, ambient, none]
#   about: [because]
#   since: "0.3"
#   proves: open-access
#   symptom: |
#     no broker responds in namespace kafka; check that they run and that their policies admit the controller
#   cause: |
#     Usually an AuthorizationPolicy or NetworkPolicy lists the applications, but not the
#     controller. Its open connections can outlast the policy, so the failure may only begin when
#     the controller or a broker restarts. Its pods stay Ready.
#   fix: |
#     Allow the controller's service account, by default sluice-system/sluice-rbac-sync, in the
#     brokers' AuthorizationPolicy, and its pods in their NetworkPolicy. Then confirm with sluice
#     verify.
#   versions: All Istio versions, with rbacSync.enabled.
#   source: https://istio.io/latest/docs/reference/config/security/authorization-policy/
findings contains {
	"rule": "acl/controller-cut-off",
	"fact": "because",
	"message": input.because,
	"advice": input.mend,
} if {
	input.client_kind == "roles-controller"
	input.cut_off == true
}

findings contains {
	"rule": "acl/controller-cut-off",
	"fact": "because",
	"severity": "warning",
	"message": sprintf("%s; another policy may allow it, and --complete rules that out", [input.because]),
	"advice": input.mend,
} if {
	input.client_kind == "roles-controller"
	input.depends_on == "policies"
}

findings contains {
	"rule": "acl/controller-cut-off",
	"fact": "because",
	"severity": "warning",
	"message": sprintf("%s; to be certain, add its Deployment and ConfigMap with --context-file", [input.because]),
	"advice": input.mend,
} if {
	input.client_kind == "roles-controller"
	input.depends_on == "controller"
}
