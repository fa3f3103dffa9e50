package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

istio_end_of_life_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.broker, facts)
	finding.rule == "mesh/istio-end-of-life"
}

test_istio_end_of_life_reports_unsupported_version if {
	some finding in istio_end_of_life_findings({"istio_age": "ended", "istio_version": "1.20.8"})
	startswith(finding.message, "the sidecar runs Istio 1.20.8")
}

test_istio_end_of_life_ignores_supported_version if count(istio_end_of_life_findings({"istio_age": "supported"})) == 0

test_istio_end_of_life_defers_to_proxy_resets if count(istio_end_of_life_findings({"istio_age": "resets"})) == 0

test_istio_end_of_life_ignores_unknown_version if count(istio_end_of_life_findings({})) == 0
