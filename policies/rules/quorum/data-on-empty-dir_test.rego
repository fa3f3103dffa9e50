package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

data_on_empty_dir_findings(facts) := {finding |
	some finding in quorum.findings with input as object.union(clean.zookeeper, facts)
	finding.rule == "quorum/data-on-empty-dir"
}

test_data_on_empty_dir_reports_empty_dir if {
	some finding in data_on_empty_dir_findings({"data_is_temporary": true, "temporary_data": "/data"})
	contains(finding.message, "in /data")
}

test_data_on_empty_dir_ignores_other_volumes if count(data_on_empty_dir_findings({"temporary_data": "/data"})) == 0
