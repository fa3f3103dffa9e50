package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

filter_not_in_proxy_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.envoy_patch, facts)
	finding.rule == "mesh/filter-not-in-proxy"
}

test_filter_not_in_proxy_reports_contrib_filter if {
	some finding in filter_not_in_proxy_findings({"filter": "envoy.filters.network.kafka_broker", "filter_is_built_in": false})
	contains(finding.message, "the filter envoy.filters.network.kafka_broker and rejects")
}

test_filter_not_in_proxy_ignores_built_in_filter if count(filter_not_in_proxy_findings({})) == 0
