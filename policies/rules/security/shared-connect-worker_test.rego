package sluice.security_test

import data.sluice.clean
import data.sluice.security

shared_workers(facts) := {finding |
	some finding in security.findings with input as object.union(clean.rest_api, facts)
	finding.rule == "security/shared-connect-worker"
}

test_writers_of_two_namespaces_report if {
	some finding in shared_workers({"rest_writer_namespaces": "billing, shop"})
	contains(finding.message, "(billing, shop)")
	count(shared_workers({"rest_writer_namespaces": "*"})) == 1
}

test_writers_of_one_namespace_pass if {
	count(shared_workers({})) == 0
	count(shared_workers({"rest_writer_namespaces": "", "rest_protection": "unknown"})) == 0
}
