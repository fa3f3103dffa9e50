package sluice.security_test

import data.sluice.clean
import data.sluice.security

no_seccomp_profile_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/no-seccomp-profile"
}

test_no_seccomp_profile_reports_hardened_container if {
	some finding in no_seccomp_profile_findings({"seccomp": ""})
	contains(finding.message, "can make any system call")
}

test_no_seccomp_profile_ignores_unhardened_container if count(no_seccomp_profile_findings({"seccomp": "", "hardened": false})) == 0

test_no_seccomp_profile_ignores_restricted_namespace if count(no_seccomp_profile_findings({"seccomp": "", "pod_security": "restricted"})) == 0
