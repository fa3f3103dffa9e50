package sluice.security_test

import data.sluice.clean
import data.sluice.security

moving_image_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.broker, facts)
	finding.rule == "security/moving-image"
}

test_moving_image_reports_latest if {
	some finding in moving_image_findings({"image_moves": true, "image_tag": "latest"})
	contains(finding.message, "\"latest\"")
}

test_moving_image_reports_missing_tag if {
	some finding in moving_image_findings({"image_moves": true, "image_tag": ""})
	contains(finding.message, "no tag")
}

test_moving_image_ignores_pinned_version if {
	count(moving_image_findings({})) == 0
}
