package sluice.security_test

import data.sluice.clean
import data.sluice.security

runs_as_root_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/runs-as-root"
}

test_runs_as_root_reports_uid_zero if {
	count(runs_as_root_findings({"runs_as_root": true})) == 1
}

test_runs_as_root_ignores_privileged_container if {
	count(runs_as_root_findings({"runs_as_root": true, "privileged": true})) == 0
}

test_runs_as_root_ignores_other_containers if {
	count(runs_as_root_findings({})) == 0
}
