package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

not_ready_peers_without_names_findings(facts) := {finding |
	some finding in mesh.findings with input as object.union(clean.service, facts)
	finding.rule == "mesh/not-ready-peers-without-names"
}

test_not_ready_peers_without_names_reports_unpublished_peers if {
	some finding in not_ready_peers_without_names_findings({"publishes_not_ready": false})
	not finding.severity
	contains(finding.message, "Service kafka-headless")
}

test_not_ready_peers_without_names_is_error_when_probe_needs_quorum if {
	found := not_ready_peers_without_names_findings({"publishes_not_ready": false, "readiness": "needs-quorum"})
	count(found) == 1
	some finding in found
	finding.severity == "error"
}

test_not_ready_peers_without_names_is_info_without_probe if {
	found := not_ready_peers_without_names_findings({"publishes_not_ready": false, "readiness": "always"})
	count(found) == 1
	some finding in found
	finding.severity == "info"
}

test_not_ready_peers_without_names_ignores_published_peers if count(not_ready_peers_without_names_findings({})) == 0

test_not_ready_peers_without_names_ignores_other_services if {
	every readiness in {"always", "probed", "needs-quorum"} {
		count(not_ready_peers_without_names_findings({"publishes_not_ready": false, "readiness": readiness, "names_peers": false})) == 0
		count(not_ready_peers_without_names_findings({"publishes_not_ready": false, "readiness": readiness, "headless": false})) == 0
	}
}

test_not_ready_peers_without_names_covers_a_service_per_member if {
	member := {"publishes_not_ready": false, "headless": false, "names_peers": false, "names_one_peer": true}
	count(not_ready_peers_without_names_findings(object.union(member, {"readiness": "needs-quorum"}))) == 1
	count(not_ready_peers_without_names_findings(object.union(member, {"readiness": "always"}))) == 0
}
