package main_test

import data.main
import data.sluice.clean

sheet(facts) := {
	"object": {"kind": "StatefulSet", "name": "kafka"},
	"rules": {"security/privileged-container": "error", "security/privilege-escalation": "info"},
	"input": object.union(clean.broker, facts),
}

test_errors_are_denials if {
	main.deny == {{"msg": "StatefulSet kafka: kafka is privileged: compromising it gives access to the whole node [security/privileged-container]"}} with input as [sheet({"privileged": true})]
	count(main.warn) == 0 with input as [sheet({"privileged": true})]
}

test_accepts_a_single_subject if {
	count(main.deny) == 1 with input as sheet({"privileged": true})
}

test_other_severities_are_warnings if {
	count(main.warn) == 1 with input as [sheet({"privilege_escalation": true})]
	count(main.deny) == 0 with input as [sheet({"privilege_escalation": true})]
}

test_ignores_rules_for_other_subjects if {
	count(main.findings) == 0 with input as [object.union(object.remove(sheet({"privileged": true}), ["rules"]), {"rules": {}})]
}
