package sluice.quorum_test

import data.sluice.clean
import data.sluice.quorum

no_readiness_probe_findings(state) := {finding |
	some finding in quorum.findings with input as object.union(clean.broker, {"missing_probe": state, "probe_port": 9092, "unpublished_services": "kafka"})
	finding.rule == "quorum/no-readiness-probe"
}

test_no_readiness_probe_adds_a_probe if {
	some finding in no_readiness_probe_findings("addable")
	finding.fix == {"set": {"tcpSocket": {"port": 9092}}}
}

test_no_readiness_probe_edits_the_service_first if {
	some finding in no_readiness_probe_findings("unpublished")
	finding.fix == {"fact": "unpublished_services", "set": true}
}

test_no_readiness_probe_only_advises_otherwise if {
	every state in ["ordered", "peers", "rollout", "proxy", "port"] {
		some finding in no_readiness_probe_findings(state)
		not finding.fix
	}
}

test_no_readiness_probe_accepts_a_probe if {
	count(no_readiness_probe_findings("")) == 0
}
