package sluice.security_test

import data.sluice.clean
import data.sluice.security

strimzi_ports_open_severities(facts) := [object.get(finding, "severity", "error") |
	some finding in security.findings with input as object.union(clean.strimzi_internal_port, facts)
	finding.rule == "security/strimzi-ports-open"
]

test_an_open_port_without_authentication_is_an_error if {
	strimzi_ports_open_severities({"open_to_others": "yes"}) == ["error"]
}

test_policies_that_cannot_be_evaluated_are_a_warning if {
	strimzi_ports_open_severities({"open_to_others": "unknown"}) == ["warning"]
}

test_an_unknown_authentication_type_is_a_warning if {
	strimzi_ports_open_severities({"open_to_others": "yes", "unauthenticated": "unknown"}) == ["warning"]
}

test_a_port_that_the_mesh_protects_is_fine if {
	strimzi_ports_open_severities({}) == []
	strimzi_ports_open_severities({"unauthenticated": "unknown"}) == []
}
