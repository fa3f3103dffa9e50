package sluice.security_test

import data.sluice.clean
import data.sluice.security

heap_exceeds_memory_limit_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/heap-exceeds-memory-limit"
}

test_heap_exceeds_memory_limit_reports_oversized_heap if {
	some finding in heap_exceeds_memory_limit_findings({"heap_fits": "no", "heap_mib": 2048, "memory_limit_mib": 1024})
	contains(finding.message, "2048 MiB, and the memory limit is 1024 MiB")
}

test_heap_exceeds_memory_limit_ignores_fitting_heap if {
	count(heap_exceeds_memory_limit_findings({})) == 0
}

test_heap_exceeds_memory_limit_ignores_unknown_heap if {
	count(heap_exceeds_memory_limit_findings({"heap_fits": "unknown"})) == 0
}
