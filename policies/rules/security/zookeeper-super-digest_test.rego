package sluice.security_test

import data.sluice.clean
import data.sluice.security

zookeeper_super_digest_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.zookeeper, facts)
	finding.rule == "security/zookeeper-super-digest"
}

test_zookeeper_super_digest_reports_digest if {
	count(zookeeper_super_digest_findings({"super_digest": true})) == 1
}

test_zookeeper_super_digest_ignores_no_digest if {
	count(zookeeper_super_digest_findings({})) == 0
}
