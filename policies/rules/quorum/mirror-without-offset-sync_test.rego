package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

mirror_without_offset_sync_severities(facts) := [object.get(finding, "severity", "warning") |
	some finding in quorum.findings with input as object.union(clean.mirror, facts)
	finding.rule == "quorum/mirror-without-offset-sync"
]

test_mirror_without_offset_sync_warns_for_a_standby if {
	mirror_without_offset_sync_severities({"syncs_offsets": "no", "keeps_names": true}) == ["warning"]
}

test_mirror_without_offset_sync_informs_otherwise if {
	mirror_without_offset_sync_severities({"syncs_offsets": "no"}) == ["info"]
	mirror_without_offset_sync_severities({"syncs_offsets": "unknown"}) == ["info"]
}

test_mirror_without_offset_sync_accepts_sync if {
	mirror_without_offset_sync_severities({}) == []
	mirror_without_offset_sync_severities({"syncs_offsets": ""}) == []
}
