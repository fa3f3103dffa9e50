package sluice.security_test

import data.sluice.clean
import data.sluice.security

servers_open_to_mesh_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/servers-open-to-mesh"
}

test_servers_open_to_mesh_reports_missing_policy if {
	some finding in servers_open_to_mesh_findings({"lacks_client_policy": true})
	contains(finding.message, "kafka")
}

test_servers_open_to_mesh_ignores_existing_or_unknown_policy if count(servers_open_to_mesh_findings({})) == 0
