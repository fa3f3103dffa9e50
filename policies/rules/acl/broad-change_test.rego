package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

broad_change_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.acl, facts)
	finding.rule == "acl/broad-change"
}

test_broad_change_reports_wildcard if {
	some finding in broad_change_findings({"scope": "all", "changes": "Write, Delete"})
	finding.message == "this ACL allows Write, Delete on every topic, regardless of its owner"
}

test_broad_change_reports_short_prefix if {
	some finding in broad_change_findings({"scope": "broad", "resource_name": "o", "changes": "Delete"})
	contains(finding.message, "\"o\"")
}

test_broad_change_ignores_read_only_operations if {
	count(broad_change_findings({"scope": "all"})) == 0
	count(broad_change_findings({"scope": "broad"})) == 0
}

test_broad_change_ignores_deny if {
	count(broad_change_findings({"scope": "all", "changes": "Write", "permission": "deny"})) == 0
	count(broad_change_findings({"scope": "broad", "changes": "Write", "permission": "deny"})) == 0
}

test_broad_change_ignores_owner_prefix if {
	count(broad_change_findings({"changes": "Write"})) == 0
	count(broad_change_findings({"changes": "Write", "scope": "unknown"})) == 0
}
