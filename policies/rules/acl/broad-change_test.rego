package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

broad(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.acl, facts)
	finding.rule == "acl/broad-change"
}

test_broad_change_reports_wildcard if {
	some finding in broad({"scope": "all", "changes": "Write, Delete"})
	finding.message == "this ACL allows Write, Delete on every topic, regardless of its owner"
}

test_broad_change_reports_short_prefix if {
	some finding in broad({"scope": "broad", "resource_name": "o", "changes": "Delete"})
	contains(finding.message, "\"o\"")
}

test_broad_change_ignores_read_only_operations if {
	count(broad({"scope": "all"})) == 0
	count(broad({"scope": "broad"})) == 0
}

test_broad_change_ignores_deny if {
	count(broad({"scope": "all", "changes": "Write", "permission": "deny"})) == 0
	count(broad({"scope": "broad", "changes": "Write", "permission": "deny"})) == 0
}

test_broad_change_ignores_owner_prefix if {
	count(broad({"changes": "Write"})) == 0
	count(broad({"changes": "Write", "scope": "unknown"})) == 0
}
