package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

proxy_resets_connections_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/proxy-resets-connections"
}

test_proxy_resets_connections_reports_old_version if {
	some finding in proxy_resets_connections_findings({"istio_age": "resets", "istio_version": "1.4.2"})
	startswith(finding.message, "the sidecar runs Istio 1.4.2, which closes")
}

test_proxy_resets_connections_ignores_later_version if {
	every age in {"unknown", "ended", "supported"} {
		count(proxy_resets_connections_findings({"istio_age": age})) == 0
	}
}
