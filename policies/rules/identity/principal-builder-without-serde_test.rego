package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

principal_builder_without_serde_findings(facts) := {finding |
	some finding in identity.findings with input as object.union(clean.broker, facts)
	finding.rule == "identity/principal-builder-without-serde"
}

test_principal_builder_without_serde_reports_startup_failure if {
	every coordination in ["kraft", "zookeeper"] {
		some finding in principal_builder_without_serde_findings({"principal_builder": "a.B", "principal_builder_serde": "no", "coordination": coordination})
		finding.message == "Kafka 4.1.0 fails to start: a.B does not implement KafkaPrincipalSerde"
	}
}

test_principal_builder_without_serde_reports_forwarding_failure if {
	some finding in principal_builder_without_serde_findings({"principal_builder": "a.B", "principal_builder_serde": "no", "kafka_version": "4.2.0", "principal_serde_needed": "forward"})
	startswith(finding.message, "Kafka 4.2.0 cannot forward requests")
}

test_principal_builder_without_serde_reports_either_failure_on_kraft if {
	some finding in principal_builder_without_serde_findings({"principal_builder": "a.B", "principal_builder_serde": "no", "kafka_version": "", "principal_serde_needed": ""})
	startswith(finding.message, "Kafka fails to start or, from 4.2")
}

test_principal_builder_without_serde_ignores_older_brokers if {
	count(principal_builder_without_serde_findings({"principal_builder_serde": "no", "coordination": "zookeeper", "principal_serde_needed": ""})) == 0
}

test_principal_builder_without_serde_ignores_unknown_version if {
	count(principal_builder_without_serde_findings({"principal_builder_serde": "no", "coordination": "unknown", "principal_serde_needed": ""})) == 0
}

test_principal_builder_without_serde_defers_to_missing_class if {
	every coordination in ["kraft", "zookeeper"] {
		count(principal_builder_without_serde_findings({"principal_builder_serde": "no", "principal_builder_found": "no", "coordination": coordination})) == 0
	}
}

test_principal_builder_without_serde_ignores_other_builders if {
	count(principal_builder_without_serde_findings({"principal_builder_serde": "unknown"})) == 0
	count(principal_builder_without_serde_findings({})) == 0
}
