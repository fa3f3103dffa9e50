package sluice.security_test

import data.sluice.clean
import data.sluice.security

zookeeper_skips_acls_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.zookeeper, facts)
	finding.rule == "security/zookeeper-skips-acls"
}

test_zookeeper_skips_acls_reports_skip_acl if {
	some finding in zookeeper_skips_acls_findings({"skips_acls": true})
	startswith(finding.message, "zookeeper")
}

test_zookeeper_skips_acls_warns_when_set_by_operator if {
	some finding in zookeeper_skips_acls_findings({"skips_acls": true, "operator_skips_acls": true})
	finding.severity == "warning"
}

test_zookeeper_skips_acls_ignores_enforced_acls if {
	count(zookeeper_skips_acls_findings({})) == 0
	count(zookeeper_skips_acls_findings({"operator_skips_acls": true})) == 0
}
