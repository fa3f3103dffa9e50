package catalogue

import "slices"

// BrokerTools lists the Kafka CLI tools that fail unless a broker or the active controller
// responds. Some images omit the .sh suffix.
var BrokerTools = []string{
	"kafka-broker-api-versions", "kafka-cluster", "kafka-configs", "kafka-consumer-groups", "kafka-log-dirs", "kafka-topics",
}

// QuorumTool is the CLI tool that queries the metadata quorum.
const QuorumTool = "kafka-metadata-quorum"

// KafkaTools lists all Kafka CLI tools that connect to brokers.
var KafkaTools = append(slices.Clone(BrokerTools),
	"kafka-acls", "kafka-console-consumer", "kafka-console-producer", "kafka-get-offsets", "kafka-producer-perf-test", "kafka-reassign-partitions")

// ACLTools lists the names of Kafka's ACL tool.
var ACLTools = WithSuffix([]string{"kafka-acls"})

// WithSuffix returns the program names both with and without the .sh suffix.
func WithSuffix(programs []string) []string {
	all := slices.Clone(programs)
	for _, program := range programs {
		all = append(all, program+".sh")
	}
	return all
}
