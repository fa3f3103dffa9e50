package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

plug_in_missing_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/plug-in-missing"
}

test_plug_in_missing_reports_missing_class if {
	some finding in plug_in_missing_findings({
		"plug_in_found": "no",
		"plug_in_class": "dev.sluice.kafka.CountingAuthorizer",
		"plug_in_property": "authorizer.class.name",
	})
	contains(finding.message, "which is set in authorizer.class.name")
}

test_plug_in_missing_ignores_node_without_plugin if {
	count(plug_in_missing_findings({})) == 0
}
