package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

limit_stalls_consumers_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.client_limit, facts)
	finding.rule == "identity/limit-stalls-consumers"
}

test_a_low_consumer_limit_is_found if {
	some finding in limit_stalls_consumers_findings({"stalls_consumers": true})
	contains(finding.message, "at least 104859")
}

test_a_sufficient_consumer_limit_is_fine if {
	count(limit_stalls_consumers_findings({})) == 0
}
