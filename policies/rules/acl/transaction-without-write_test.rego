package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

transaction_without_write_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.strimzi_user, facts)
	finding.rule == "acl/transaction-without-write"
}

test_transaction_without_write_reports_missing_write if {
	some finding in transaction_without_write_findings({"transaction_without_write": "orders"})
	contains(finding.message, "ID orders")
}

test_transaction_without_write_ignores_other_users if {
	count(transaction_without_write_findings({})) == 0
}

test_transaction_without_write_is_info_for_all_ids if {
	findings := transaction_without_write_findings({"transaction_without_write": "*"})
	{finding.severity | some finding in findings} == {"info"}
	count(findings) == 1
}
