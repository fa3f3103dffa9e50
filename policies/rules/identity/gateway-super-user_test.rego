package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

gateway_super_user_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/gateway-super-user"
}

test_gateway_super_user_reports_gateway if {
	some finding in gateway_super_user_findings({"super_user_gateway": "User:spiffe://cluster.local/ns/istio-system/sa/istio-ingressgateway"})
	contains(finding.message, "every client of that gateway")
}

test_gateway_super_user_ignores_other_principals if count(gateway_super_user_findings({})) == 0

test_gateway_super_user_ignores_no_authorizer if {
	count(gateway_super_user_findings({"super_user_gateway": "User:spiffe://cluster.local/ns/istio-system/sa/istio-ingressgateway", "authorizer": ""})) == 0
}
