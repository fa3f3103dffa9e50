package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

test_missing_account_reports_absent_account if {
	some finding in acl.findings with input as object.union(clean.acl, {
		"account": "own",
		"account_exists": "no",
		"principal": "User:spiffe://cluster.local/ns/shop/sa/chekout",
	})
	contains(finding.message, "principal User:spiffe://cluster.local/ns/shop/sa/chekout")
}

test_missing_account_ignores_existing_account if {
	count(acl.findings) == 0 with input as object.union(clean.acl, {"account": "own", "account_exists": "yes"})
}

test_missing_account_ignores_unknown_account if {
	count(acl.findings) == 0 with input as object.union(clean.acl, {"account": "own", "account_exists": "unknown"})
}
