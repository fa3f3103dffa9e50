package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

test_impossible_account_reports_malformed_id if {
	some finding in acl.findings with input as object.union(clean.acl, {
		"account": "impossible",
		"principal": "User:spiffe://cluster.local/ns/shop/*",
	})
	contains(finding.message, "principal User:spiffe://cluster.local/ns/shop/* never matches")
}

test_impossible_account_ignores_valid_id if count(acl.findings) == 0 with input as object.union(clean.acl, {"account": "own"})
