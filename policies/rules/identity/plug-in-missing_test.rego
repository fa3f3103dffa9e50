package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

missing_plug_in(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/plug-in-missing"
}

test_plug_in_missing_reports_missing_class if {
	some finding in missing_plug_in({
		"plug_in_found": "no",
		"plug_in_class": "dev.sluice.kafka.CountingAuthorizer",
		"plug_in_property": "authorizer.class.name",
	})
	contains(finding.message, "which is set in authorizer.class.name")
}

test_plug_in_missing_ignores_node_without_plugin if {
	count(missing_plug_in({})) == 0
}
