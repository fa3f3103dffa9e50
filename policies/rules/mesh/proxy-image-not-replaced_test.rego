package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

proxy_image_not_replaced_findings(base, facts) := {finding |
	some finding in mesh.findings with input as object.union(base, facts)
	finding.rule == "mesh/proxy-image-not-replaced"
}

test_proxy_image_not_replaced_reports_pod_without_injection if {
	count(proxy_image_not_replaced_findings(object.union(clean.broker, clean.ambient), {"proxy_stub": true})) == 1
	count(proxy_image_not_replaced_findings(object.union(clean.broker, clean.no_mesh), {"proxy_stub": true})) == 1
}

test_proxy_image_not_replaced_ignores_pod_that_may_be_injected if {
	count(proxy_image_not_replaced_findings(clean.broker, {"proxy_stub": true})) == 0
	count(proxy_image_not_replaced_findings(clean.broker, {"proxy_stub": true, "in_mesh": "unknown", "mesh_mode": "unknown"})) == 0
}
