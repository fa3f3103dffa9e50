package sluice.versions_test

import data.sluice.clean
import data.sluice.versions

refused_client_findings(facts) := {finding |
	some finding in versions.findings with input as object.union(clean.broker, facts)
	finding.rule == "versions/refused-client"
}

test_refused_client_warns_before_upgrade if {
	some finding in refused_client_findings({"client_support": "refused", "client_version": "0.10.2"})
	not finding.severity
}

test_refused_client_is_error_on_kafka_four if {
	some finding in refused_client_findings({"client_support": "refused", "client_version": "0.10.2", "dials_new_kafka": true})
	finding.severity == "error"
}

test_refused_client_is_info_for_partial_support if {
	some finding in refused_client_findings({"client_support": "partial", "client_version": "2.0", "dials_new_kafka": true})
	finding.severity == "info"
}

test_refused_client_is_info_for_an_old_producer if {
	found := refused_client_findings({"client_support": "refused", "dials_new_kafka": true, "old_producer": true})
	{finding.severity | some finding in found} == {"info"}
}

test_refused_client_ignores_other_clients if {
	count(refused_client_findings({})) == 0
}
