package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

limits_without_effect_findings(state) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, {"limits_file": state})
	finding.rule == "identity/limits-without-effect"
}

test_limits_without_effect_reports_missing_file if {
	some finding in limits_without_effect_findings("missing")
	contains(finding.message, "no such file")
}

test_limits_without_effect_reports_unused_file if {
	some finding in limits_without_effect_findings("unused")
	contains(finding.message, "MeshQuotaCallback")
}

test_limits_without_effect_warns_on_sub_path if {
	some finding in limits_without_effect_findings("frozen")
	finding.severity == "warning"
}

test_limits_without_effect_is_info_for_pending_config_map if {
	some finding in limits_without_effect_findings("awaited")
	finding.severity == "info"
}

test_limits_without_effect_ignores_working_limits if {
	every state in ["", "read", "unknown"] {
		count(limits_without_effect_findings(state)) == 0
	}
}
