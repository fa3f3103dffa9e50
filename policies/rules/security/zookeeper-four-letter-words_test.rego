package sluice.security_test

import data.sluice.clean
import data.sluice.security

zookeeper_four_letter_words_findings(facts) := {finding |
	some finding in security.findings with input as object.union(clean.zookeeper, facts)
	finding.rule == "security/zookeeper-four-letter-words"
}

test_zookeeper_four_letter_words_reports_wildcard if {
	count(zookeeper_four_letter_words_findings({"four_letter_words": "*"})) == 1
}

test_zookeeper_four_letter_words_ignores_explicit_list if {
	count(zookeeper_four_letter_words_findings({"four_letter_words": "srvr, ruok"})) == 0
}

test_zookeeper_four_letter_words_ignores_default_or_unknown if {
	count(zookeeper_four_letter_words_findings({})) == 0
	count(zookeeper_four_letter_words_findings({"four_letter_words": "unknown"})) == 0
}
