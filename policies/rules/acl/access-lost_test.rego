package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

test_access_lost_ignores_unused_principal if {
	count(acl.findings) == 0 with input as clean.lost_access
}

test_access_lost_reports_one_workload if {
	some finding in acl.findings with input as object.union(clean.lost_access, {"in_use": true, "workload_count": 1, "workloads": "Job shop/load"})
	finding.message == "Job shop/load loses Write on topic orders"
}

test_access_lost_reports_several_workloads if {
	some finding in acl.findings with input as object.union(clean.lost_access, {"in_use": true, "workload_count": 2, "workloads": "2 workloads in other namespaces"})
	finding.message == "2 workloads in other namespaces lose Write on topic orders"
}
