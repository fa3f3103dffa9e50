package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

principal_builder_missing_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/principal-builder-missing"
}

test_principal_builder_missing_reports_missing_class if {
	some finding in principal_builder_missing_findings({"principal_builder": "a.B", "principal_builder_found": "no"})
	contains(finding.message, "class a.B")
}

test_principal_builder_missing_ignores_provided_class if {
	count(principal_builder_missing_findings({"principal_builder": "a.B", "principal_builder_found": "yes"})) == 0
}

test_principal_builder_missing_ignores_custom_image if {
	count(principal_builder_missing_findings({"principal_builder": "a.B", "principal_builder_found": "unknown"})) == 0
}

test_principal_builder_missing_ignores_built_in_class if {
	count(principal_builder_missing_findings({})) == 0
}
