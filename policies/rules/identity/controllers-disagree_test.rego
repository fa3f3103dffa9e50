package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

test_controllers_disagree_reports_different_authorizer if {
	some finding in identity.findings with input as object.union(clean.broker, {
		"controllers_disagree": true,
		"disagreement": "authorizer.class.name",
		"controllers": "kafka-controller",
	})
	contains(finding.message, "authorizer.class.name differs from the controllers in StatefulSet kafka-controller")
}

test_controllers_disagree_ignores_matching_settings if count(identity.findings) == 0 with input as clean.broker
