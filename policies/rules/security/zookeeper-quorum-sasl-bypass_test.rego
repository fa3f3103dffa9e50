package sluice.security_test

import data.sluice.clean
import data.sluice.security

zookeeper_quorum_sasl_bypass_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.zookeeper, facts)
	finding.rule == "security/zookeeper-quorum-sasl-bypass"
}

test_zookeeper_quorum_sasl_bypass_reports_affected_versions if {
	some finding in zookeeper_quorum_sasl_bypass_findings({"quorum_sasl": true, "quorum_ignores_sasl": true, "zookeeper_version": "3.7.1"})
	contains(finding.message, "ZooKeeper 3.7.1")
}

test_zookeeper_quorum_sasl_bypass_ignores_fixed_versions if count(zookeeper_quorum_sasl_bypass_findings({"quorum_sasl": true})) == 0

test_zookeeper_quorum_sasl_bypass_ignores_no_sasl if count(zookeeper_quorum_sasl_bypass_findings({"quorum_ignores_sasl": true})) == 0
