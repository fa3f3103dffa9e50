package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

gateway_principal_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.acl, facts)
	finding.rule == "acl/gateway-principal"
}

test_gateway_principal_reports_allow if {
	some finding in gateway_principal_findings({"principal_is_gateway": true, "principal": "User:spiffe://cluster.local/ns/istio-ingress/sa/kafka"})
	contains(finding.message, "on topic orders")
}

test_gateway_principal_ignores_deny if count(gateway_principal_findings({"principal_is_gateway": true, "permission": "deny"})) == 0

test_gateway_principal_ignores_other_principals if count(gateway_principal_findings({})) == 0
