package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

deleted_by_user_operator_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.strimzi_entity_operator, facts)
	finding.rule == "acl/deleted-by-user-operator"
}

test_a_missing_pattern_is_added if {
	some finding in deleted_by_user_operator_findings({"acl_risk": "pattern"})
	finding.fix.add.value == "spiffe://.*"
}

test_an_existing_pattern_is_extended if {
	some finding in deleted_by_user_operator_findings({"acl_risk": "pattern", "ignored_users_set": true, "ignored_users": "ANONYMOUS"})
	finding.fix.set == "ANONYMOUS|spiffe://.*"
}

test_an_empty_pattern_is_replaced if {
	some finding in deleted_by_user_operator_findings({"acl_risk": "pattern", "ignored_users_set": true})
	finding.fix.set == "spiffe://.*"
}

test_an_old_user_operator_has_no_automatic_fix if {
	some finding in deleted_by_user_operator_findings({"acl_risk": "certain"})
	not finding.fix
}

test_a_possible_deletion_is_a_warning if {
	some finding in deleted_by_user_operator_findings({"acl_risk": "possible"})
	finding.severity == "warning"
}

test_a_matching_pattern_is_fine if count(deleted_by_user_operator_findings({"ignored_users": "spiffe://.*"})) == 0
