package sluice.acl_test

import data.sluice.acl
import data.sluice.clean

cluster_alter_findings(facts) := {finding |
	some finding in acl.findings with input as object.union(clean.acl, facts)
	finding.rule == "acl/cluster-alter"
}

test_cluster_alter_reports_admin_operations if {
	every operation in ["Alter", "All", "ClusterAction"] {
		some finding in cluster_alter_findings({"resource": "cluster", "operation": operation})
		not finding.severity
	}
}

test_cluster_alter_warns_on_alter_configs if {
	some finding in cluster_alter_findings({"resource": "cluster", "operation": "AlterConfigs"})
	finding.severity == "warning"
}

test_cluster_alter_ignores_client_operations if {
	every operation in ["Describe", "Create", "IdempotentWrite", "DescribeConfigs"] {
		count(cluster_alter_findings({"resource": "cluster", "operation": operation})) == 0
	}
}

test_cluster_alter_ignores_deny if {
	every operation in ["Alter", "All", "ClusterAction", "AlterConfigs"] {
		count(cluster_alter_findings({"resource": "cluster", "operation": operation, "permission": "deny"})) == 0
	}
}

test_cluster_alter_ignores_topics if {
	every operation in ["Alter", "All", "ClusterAction", "AlterConfigs"] {
		count(cluster_alter_findings({"operation": operation})) == 0
	}
}
