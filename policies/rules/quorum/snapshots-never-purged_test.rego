package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

snapshots_never_purged_findings(facts) := {finding |
	some finding in quorum.findings with input as object.union(clean.zookeeper, facts)
	finding.rule == "quorum/snapshots-never-purged"
}

test_snapshots_never_purged_reports_disabled_purging if count(snapshots_never_purged_findings({"snapshots_purged": "no"})) == 1

test_snapshots_never_purged_ignores_enabled_or_unknown_purging if {
	count(snapshots_never_purged_findings({"snapshots_purged": "yes"})) == 0
	count(snapshots_never_purged_findings({"snapshots_purged": "unknown"})) == 0
}
