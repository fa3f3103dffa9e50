package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

strimzi_too_old_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.strimzi_listener, facts)
	finding.rule == "identity/strimzi-too-old"
}

test_mesh_identity_on_an_old_strimzi_is_an_error if {
	some finding in strimzi_too_old_findings({"has_mesh_identity": true, "identity_supported": "no"})
	not finding.severity
}

test_an_unknown_strimzi_version_is_a_warning if {
	some finding in strimzi_too_old_findings({"has_mesh_identity": true, "identity_supported": "unknown"})
	finding.severity == "warning"
}

test_a_supported_strimzi_is_fine if count(strimzi_too_old_findings({"has_mesh_identity": true})) == 0

test_other_listeners_work_on_any_strimzi if count(strimzi_too_old_findings({"identity_supported": "no"})) == 0
