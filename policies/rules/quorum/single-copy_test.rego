package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

copies(facts) := [finding |
	some finding in quorum.findings with input as object.union(clean.broker, facts)
	finding.rule == "quorum/single-copy"
]

test_single_copy_reports_more_replicas_than_brokers if {
	[finding] := copies({"copies": "unplaceable", "copied": "the offsets of groups", "copy_count": 3, "brokers": 1, "copies_to_keep": 1})
	finding.fix.set == "1"
}

test_single_copy_reports_factor_below_min_isr if {
	facts := {"copies": "unwritable", "copied": "new topics", "copy_count": 1, "copies_in_sync": 2}
	[raised] := copies(object.union(facts, {"copies_to_keep": 3}))
	raised.fix.set == "3"
	[lowered] := copies(object.union(facts, {"brokers": 1}))
	lowered.fix == {"fact": "copies_in_sync", "set": "1"}
	[decided] := copies(object.union(facts, {"brokers": 2}))
	not decided.fix
}

test_single_copy_reports_factor_equal_to_min_isr if {
	facts := {"copies": "barely", "copied": "new topics", "copy_count": 2, "copies_in_sync": 2}
	[raised] := copies(object.union(facts, {"copies_to_keep": 3}))
	raised.fix.set == "3"
	[decided] := copies(facts)
	not decided.fix
}

test_single_copy_reports_one_replica if {
	[offsets] := copies({"copies": "single", "copied": "the offsets of groups and new topics", "copies_to_keep": 3})
	not offsets.severity
	[topics] := copies({"copies": "single", "copied": "new topics", "copies_new_topics": true, "copies_to_keep": 3})
	topics.severity == "info"
	topics.fix.set == "3"
}

test_single_copy_ignores_enough_replicas if count(copies({})) == 0
