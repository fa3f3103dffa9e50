package sluice.security_test

import data.sluice.clean
import data.sluice.security

quorum_open_to_mesh_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.zookeeper, facts)
	finding.rule == "security/quorum-open-to-mesh"
}

test_quorum_open_to_mesh_reports_missing_policy if {
	some finding in quorum_open_to_mesh_findings({"lacks_quorum_policy": true})
	contains(finding.message, "zookeeper")
}

test_quorum_open_to_mesh_ignores_existing_or_unknown_policy if count(quorum_open_to_mesh_findings({})) == 0
