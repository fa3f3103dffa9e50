package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

mirror_replicas_without_rest_severities(facts) := [object.get(finding, "severity", "warning") |
	some finding in quorum.findings with input as object.union(clean.mirror, facts)
	finding.rule == "quorum/mirror-replicas-without-rest"
]

test_mirror_replicas_without_rest_warns if {
	mirror_replicas_without_rest_severities({"internal_rest": "no"}) == ["warning"]
	mirror_replicas_without_rest_severities({"internal_rest": "unsupported"}) == ["warning"]
}

test_mirror_replicas_without_rest_reports_unknown if {
	mirror_replicas_without_rest_severities({"internal_rest": "unknown"}) == ["info"]
	mirror_replicas_without_rest_severities({"internal_rest": "unknown-version"}) == ["info"]
}

test_mirror_replicas_without_rest_accepts_rest_or_one_replica if {
	mirror_replicas_without_rest_severities({}) == []
	mirror_replicas_without_rest_severities({"internal_rest": "yes"}) == []
}
