package sluice.mesh_test

import data.sluice.clean
import data.sluice.mesh

test_mirror_reads_itself_reports_topic_loop if {
	some finding in mesh.findings with input as object.union(clean.mirror, {"reads_itself": "topics"})
	finding.message == "MirrorMaker replicates here to there, but they are the same cluster: each replicated topic is replicated again"
}

test_mirror_reads_itself_reports_record_loop if {
	some finding in mesh.findings with input as object.union(clean.mirror, {"reads_itself": "records"})
	finding.rule == "mesh/mirror-reads-itself"
}
