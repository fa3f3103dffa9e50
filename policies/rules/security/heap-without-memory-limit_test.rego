package sluice.security_test

import data.sluice.clean
import data.sluice.security

heap_without_memory_limit_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/heap-without-memory-limit"
}

test_heap_without_memory_limit_reports_percentage_without_limit if {
	count(heap_without_memory_limit_findings({"heap_is_share": true, "memory_limited": "no"})) == 1
}

test_heap_without_memory_limit_ignores_percentage_with_limit if {
	count(heap_without_memory_limit_findings({"heap_is_share": true})) == 0
}

test_heap_without_memory_limit_ignores_fixed_heap if {
	count(heap_without_memory_limit_findings({"memory_limited": "no"})) == 0
}
