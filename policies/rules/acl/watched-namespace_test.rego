package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

watched_namespace_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.strimzi_entity_operator, facts)
	finding.rule == "acl/watched-namespace"
}

test_watched_namespace_reports_other_namespace if {
	some finding in watched_namespace_findings({"watches_elsewhere": true, "watched_namespace": "shop"})
	contains(finding.message, "for watching namespace shop")
}

test_watched_namespace_ignores_own_namespace if count(watched_namespace_findings({"watched_namespace": "kafka"})) == 0
