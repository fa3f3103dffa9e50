package sluice.acl

# METADATA
# title: An ACL on a partition does not do what it appears to
# description: |
#   The topic name of an ACL contains #, but the ACL is not a partition grant. No topic has such a
#   name, so the ACL does not allow or deny access to a topic.
# custom:
#   rule: acl/mistaken-partition
#   severity: warning
#   subjects: [acl, kafka-rule]
#   modes: [sidecar, ambient, none]
#   about: [partition_mistake]
#   since: "0.2"
#   proves: risk
#   symptom: |
#     org.apache.kafka.common.errors.TopicAuthorizationException: Not authorized to access topics: [orders]
#   cause: |
#     A partition grant is an Allow ACL for Read, Write or All, with the host * and a literal name
#     such as orders#3. Grants only add: a Deny on orders#3 cancels grants on that partition, but a
#     client that may read the topic can still read all of it.
#   fix: |
#     Write one literal ACL for each partition. To keep a client from a partition, remove its ACL
#     on the topic and grant the other partitions.
#   versions: All Kafka versions.
#   source: https://github.com/sluice-dev/sluice/blob/main/docs/partition-acls.md
findings contains {
	"rule": "acl/mistaken-partition",
	"fact": "partition_mistake",
	"message": input.partition_mistake,
} if {
	input.partition_mistaken == true
}
