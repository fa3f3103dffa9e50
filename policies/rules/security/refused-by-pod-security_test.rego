package sluice.security_test

import data.sluice.clean
import data.sluice.security

refused_by_pod_security_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/refused-by-pod-security"
}

test_refused_by_pod_security_reports_violation if {
	some finding in refused_by_pod_security_findings({"pod_security": "restricted", "pod_security_breach": "container kafka does not set runAsNonRoot: true"})
	endswith(finding.message, "runAsNonRoot: true")
}

test_refused_by_pod_security_ignores_compliant_pod if {
	count(refused_by_pod_security_findings({"pod_security": "restricted"})) == 0
}

test_refused_by_pod_security_ignores_other_levels if {
	count(refused_by_pod_security_findings({"pod_security": "baseline"})) == 0
}
