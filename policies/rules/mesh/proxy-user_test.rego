package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

proxy_user_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/proxy-user"
}

test_proxy_user_reports_proxy_uid if {
	some finding in proxy_user_findings({"runs_as_proxy": true})
	startswith(finding.message, "kafka runs as 1337")
}

test_proxy_user_ignores_other_uid if count(proxy_user_findings({})) == 0

test_proxy_user_ignores_pod_outside_mesh if count(proxy_user_findings({"runs_as_proxy": true, "in_mesh": "no"})) == 0
