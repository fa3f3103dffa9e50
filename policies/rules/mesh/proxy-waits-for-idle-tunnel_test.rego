package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

idle_tunnel_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/proxy-waits-for-idle-tunnel"
}

test_idle_tunnel_names_the_chart_value if {
	some finding in idle_tunnel_findings({"proxy_waits_for_idle_tunnel": true})
	contains(finding.message, "shutdownOrder.closeIdleTunnels")
}

test_idle_tunnel_ignores_other_sidecars if count(idle_tunnel_findings({})) == 0
