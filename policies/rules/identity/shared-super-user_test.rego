package sluice.identity_test

import data.sluice.clean
import data.sluice.identity

worker := object.union(clean.broker, {"subject": "connect", "container": "connect", "authorizer": ""})

test_shared_super_user_reports_shared_account if {
	some finding in identity.findings with input as object.union(worker, {"shares_super_user": true})
	finding.rule == "identity/shared-super-user"
	contains(finding.message, "connect runs as the brokers' service account kafka")
}

test_shared_super_user_ignores_worker_outside_mesh if {
	shared := {finding |
		some finding in identity.findings with input as object.union(worker, {"shares_super_user": true, "in_mesh": "no"})
		finding.rule == "identity/shared-super-user"
	}
	count(shared) == 0
}

test_shared_super_user_reports_ambient_worker if {
	some finding in identity.findings with input as object.union_n([worker, clean.ambient, {"shares_super_user": true}])
	finding.rule == "identity/shared-super-user"
}
