package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

mirror_syncs_acls_severities(facts) := [object.get(finding, "severity", "warning") |
	some finding in acl.findings with input as object.union(clean.mirror, facts)
	finding.rule == "acl/mirror-syncs-acls"
]

test_mirror_syncs_acls_reports_sync if {
	mirror_syncs_acls_severities({"syncs_acls": "yes"}) == ["warning"]
}

test_mirror_syncs_acls_reports_unknown if {
	mirror_syncs_acls_severities({"syncs_acls": "unknown"}) == ["info"]
}

test_mirror_syncs_acls_accepts_no_sync if {
	mirror_syncs_acls_severities({}) == []
	mirror_syncs_acls_severities({"syncs_acls": ""}) == []
}
