package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

unknowable_account_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.broker, facts)
	finding.rule == "acl/unknowable-account"
}

test_unknowable_account_reports_unmatched_principal if {
	some finding in unknowable_account_findings({"unknowable_account": "User:spiffe://cluster.local/ns/shop/sa/checkout", "super_user_spiffe": ""})
	contains(finding.message, "this ACL for User:spiffe://cluster.local/ns/shop/sa/checkout")
}

test_unknowable_account_defers_to_super_user_rule if {
	count(unknowable_account_findings({"unknowable_account": "User:spiffe://cluster.local/ns/shop/sa/checkout"})) == 0
}

test_unknowable_account_ignores_mesh_identity if count(unknowable_account_findings({"super_user_spiffe": ""})) == 0
