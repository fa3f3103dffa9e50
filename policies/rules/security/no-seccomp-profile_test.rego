package sluice.security_test

import data.sluice.clean
import data.sluice.security

unfiltered(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/no-seccomp-profile"
}

test_no_seccomp_profile_reports_hardened_container if {
	some finding in unfiltered({"seccomp": ""})
	contains(finding.message, "can make any system call")
}

test_no_seccomp_profile_ignores_unhardened_container if count(unfiltered({"seccomp": "", "hardened": false})) == 0

test_no_seccomp_profile_ignores_restricted_namespace if count(unfiltered({"seccomp": "", "pod_security": "restricted"})) == 0
