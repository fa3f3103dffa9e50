package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

mistaken_limit_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.client_limit, facts)
	finding.rule == "identity/mistaken-limit"
}

test_mistaken_limit_reports_invalid_line if {
	some finding in mistaken_limit_findings({"mistaken": true, "mistake": "\"10MiB\" is no number greater than 0", "client": ""})
	contains(finding.message, "10MiB")
}

test_mistaken_limit_ignores_valid_line if {
	count(mistaken_limit_findings({})) == 0
}
