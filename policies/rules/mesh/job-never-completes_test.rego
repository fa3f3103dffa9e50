package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

test_job_never_completes_reports_classic_sidecar if {
	some finding in mesh.findings with input as object.union(clean.job, {"sidecar": "classic"})
	finding.rule == "mesh/job-never-completes"
	not finding.severity
}

test_job_never_completes_is_info_for_unknown_sidecar if {
	some finding in mesh.findings with input as object.union(clean.job, {"sidecar": "unknown"})
	finding.rule == "mesh/job-never-completes"
	finding.severity == "info"
}

test_job_never_completes_ignores_job_that_stops_its_proxy if {
	count(mesh.findings) == 0 with input as object.union(clean.job, {"sidecar": "classic", "quits_proxy": true})
}

test_job_never_completes_ignores_native_sidecar if {
	count(mesh.findings) == 0 with input as clean.job
}
