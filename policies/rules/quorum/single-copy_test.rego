package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

single_copy_findings(facts) := [finding |
	some finding in quorum.findings with input as object.union(clean.broker, facts)
	finding.rule == "quorum/single-copy"
]

test_single_copy_reports_more_replicas_than_brokers if {
	[finding] := single_copy_findings({"copies": "unplaceable", "copied": "consumer offsets", "copy_count": 3, "brokers": 1, "copies_to_keep": 1})
	finding.fix.set == "1"
}

test_single_copy_reports_factor_below_min_isr if {
	facts := {"copies": "unwritable", "copied": "new topics", "copy_count": 1, "copies_in_sync": 2}
	[raised] := single_copy_findings(object.union(facts, {"copies_to_keep": 3}))
	raised.fix.set == "3"
	[lowered] := single_copy_findings(object.union(facts, {"brokers": 1}))
	lowered.fix == {"fact": "copies_in_sync", "set": "1"}
	[decided] := single_copy_findings(object.union(facts, {"brokers": 2}))
	not decided.fix
}

test_single_copy_reports_factor_equal_to_min_isr if {
	facts := {"copies": "barely", "copied": "new topics", "copy_count": 2, "copies_in_sync": 2}
	[raised] := single_copy_findings(object.union(facts, {"copies_to_keep": 3}))
	raised.fix.set == "3"
	[decided] := single_copy_findings(facts)
	not decided.fix
}

test_single_copy_reports_one_replica if {
	[offsets] := single_copy_findings({"copies": "single", "copied": "consumer offsets and new topics", "copies_to_keep": 3})
	not offsets.severity
	[topics] := single_copy_findings({"copies": "single", "copied": "new topics", "copies_new_topics": true, "copies_to_keep": 3})
	topics.severity == "info"
	topics.fix.set == "3"
}

test_single_copy_ignores_enough_replicas if count(single_copy_findings({})) == 0

test_single_copy_names_the_min_isr_property if {
	[finding] := single_copy_findings({"copies": "barely", "copies_in_sync_property": "transaction.state.log.min.isr"})
	contains(finding.message, "transaction.state.log.min.isr")
}

test_single_copy_offers_no_fix_for_brokers_that_may_not_be_alone if {
	facts := {"copies": "unplaceable", "copied": "new topics", "copy_count": 3, "brokers": 1, "copies_to_keep": 0}
	some finding in quorum.findings with input as object.union(clean.broker, facts)
	finding.rule == "quorum/single-copy"
	not finding.fix
}
