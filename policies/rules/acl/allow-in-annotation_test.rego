package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

allow_in_annotation_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.kafka_rule, facts)
	finding.rule == "acl/allow-in-annotation"
}

test_allow_in_annotation_reports if {
	some finding in allow_in_annotation_findings({"source": "annotation"})
	contains(finding.message, "ignores")
}

test_allow_in_annotation_ignores_others if {
	count(allow_in_annotation_findings({})) == 0
	count(allow_in_annotation_findings({"source": "annotation", "allows": false})) == 0
	count(allow_in_annotation_findings({"source": "annotation", "in_kafka_namespace": "unknown"})) == 0
}
