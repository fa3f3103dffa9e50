package sluice.security_test

import data.sluice.clean
import data.sluice.security

no_memory_limit_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/no-memory-limit"
}

test_no_memory_limit_reports_missing_limit if count(no_memory_limit_findings({"memory_unbounded": true})) == 1

test_no_memory_limit_defers_to_heap_rule if count(no_memory_limit_findings({"memory_unbounded": true, "heap_is_share": true})) == 0
