package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

idempotent_producer_without_right_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.strimzi_user, facts)
	finding.rule == "acl/idempotent-producer-without-right"
}

test_idempotent_producer_without_right_reports_old_broker if {
	some finding in idempotent_producer_without_right_findings({"writes_without_idempotence": true, "broker_version": "2.7.0", "idempotence_needs_right": true})
	contains(finding.message, "Kafka 2.7.0")
}

test_idempotent_producer_without_right_ignores_newer_broker if count(idempotent_producer_without_right_findings({"writes_without_idempotence": true})) == 0

test_idempotent_producer_without_right_ignores_cluster_without_authorizer if {
	old := {"writes_without_idempotence": true, "idempotence_needs_right": true, "cluster_authorizes": "no"}
	count({finding |
		some finding in acl.findings with input as object.union(clean.koperator_user, old)
		finding.rule == "acl/idempotent-producer-without-right"
	}) == 0
}

test_idempotent_producer_without_right_ignores_user_with_permission if {
	count(idempotent_producer_without_right_findings({"idempotence_needs_right": true})) == 0
}
