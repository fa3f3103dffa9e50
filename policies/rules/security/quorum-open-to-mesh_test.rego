package sluice.security_test

import data.sluice.clean
import data.sluice.security

open_quorum(facts) := {finding |
	some finding in security.findings with input as object.union(clean.zookeeper, facts)
	finding.rule == "security/quorum-open-to-mesh"
}

test_quorum_open_to_mesh_reports_missing_policy if {
	some finding in open_quorum({"lacks_quorum_policy": true})
	contains(finding.message, "zookeeper")
}

test_quorum_open_to_mesh_ignores_existing_or_unknown_policy if count(open_quorum({})) == 0
