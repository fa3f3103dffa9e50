package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

test_plugin_pinned_to_another_version if {
	findings := identity.findings with input as object.union(clean.mesh_identity, {"problem": "plugin-pinned"})
	[[f.rule, object.get(f, "severity", "warning")] | some f in findings] == [["identity/plugin-pinned", "warning"]]
}

test_plugin_pinned_without_settings if {
	findings := identity.findings with input as object.union(clean.mesh_identity, {"problem": "plugin-pinned", "impact": "unchecked"})
	[[f.rule, f.severity] | some f in findings] == [["identity/plugin-pinned", "info"]]
}
