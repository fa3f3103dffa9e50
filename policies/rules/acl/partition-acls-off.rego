package sluice.acl

# METADATA
# title: A partition grant is for brokers that have partition ACLs off
# description: |
#   A Role or an ACL grants Read or Write on one partition, with a name such as orders#3. Brokers
#   without partition ACLs treat that as the name of another topic, so it grants nothing.
# custom:
#   rule: acl/partition-acls-off
#   severity: error
#   subjects: [acl, kafka-rule]
#   modes: [sidecar, ambient, none]
#   about: [partitions, partition_acls]
#   since: "0.2"
#   proves: outage
#   symptom: |
#     org.apache.kafka.common.errors.TopicAuthorizationException: Not authorized to access topics: [orders]
#   cause: |
#     The setting identity.partitionACLs is off, or cannot be applied to these brokers. If only
#     some brokers have the feature, the client is denied whenever another one leads the
#     partition, and the severity is warning. If the brokers' config is not in the input, the
#     severity is info. The rule reads Roles, KafkaUsers and the kafka-acls commands in a pod.
#   fix: |
#     Set identity.partitionACLs and restart the brokers: see docs/partition-acls.md. Otherwise
#     grant the whole topic.
#   versions: All Kafka versions.
#   source: https://github.com/sluice-dev/sluice/blob/main/docs/partition-acls.md
findings contains {
	"rule": "acl/partition-acls-off",
	"fact": "partitions",
	"message": sprintf("the grant on %s has no effect, because partition ACLs are off on %s", [input.partitions, input.partition_acls_detail]),
} if {
	input.partition_acls == "off"
}

findings contains {
	"rule": "acl/partition-acls-off",
	"fact": "partitions",
	"severity": "warning",
	"message": sprintf("the grant on %s has no effect on some brokers, because partition ACLs are off on %s", [input.partitions, input.partition_acls_detail]),
} if {
	input.partition_acls == "some"
}

findings contains {
	"rule": "acl/partition-acls-off",
	"fact": "partitions",
	"severity": "info",
	"message": sprintf("cannot check that the brokers have partition ACLs on, which the grant on %s needs: %s", [input.partitions, input.partition_acls_detail]),
} if {
	input.partition_acls == "unknown"
}
