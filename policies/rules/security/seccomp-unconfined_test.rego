package sluice.security_test

import data.sluice.clean
import data.sluice.security

seccomp_unconfined_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/seccomp-unconfined"
}

test_seccomp_unconfined_reports_unconfined if {
	count(seccomp_unconfined_findings({"seccomp": "Unconfined"})) == 1
}

test_seccomp_unconfined_ignores_privileged_container if {
	count(seccomp_unconfined_findings({"seccomp": "Unconfined", "privileged": true})) == 0
}

test_seccomp_unconfined_ignores_other_or_unset_profile if {
	count(seccomp_unconfined_findings({})) == 0
	count(seccomp_unconfined_findings({"seccomp": ""})) == 0
}
