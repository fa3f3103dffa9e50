package identity

// The broker properties for client metrics and limits. See docs/monitoring.md.
const (
	AuthorizerProperty = "authorizer.class.name"
	// QuotaProperty selects the quota callback. If it is unset, Kafka's built-in quotas apply.
	QuotaProperty = "client.quota.callback.class"
	// SelectorProperty selects the class that picks a replica for consumers. If it is unset, they
	// fetch from the leader.
	SelectorProperty = "replica.selector.class"
	// LimitsProperty is the path of the client limits file.
	LimitsProperty = "sluice.clients.limits"
	// LearnProperty makes the counting authorizers log the first use of each permission.
	LearnProperty = "sluice.clients.learn"
)

// The broker properties for the plugin's optional features. See docs/old-producers.md and
// docs/partition-acls.md.
const (
	// OldProducersProperty lists the service accounts whose old Produce requests are translated, as
	// NAMESPACE/SERVICE-ACCOUNT separated by commas.
	OldProducersProperty = "sluice.old.producers"
	// PartitionACLsProperty makes CountingAuthorizer honor ACLs on single partitions.
	PartitionACLsProperty = "sluice.partition.acls"
)

// The plugin's classes for these properties, and the Kafka classes that they replace.
const (
	PlugInPackage = "dev.sluice.kafka."

	CountingAuthorizer    = PlugInPackage + "CountingAuthorizer"
	CountingACLAuthorizer = PlugInPackage + "CountingAclAuthorizer"
	QuotaCallback         = PlugInPackage + "MeshQuotaCallback"
	CountingSelector      = PlugInPackage + "CountingReplicaSelector"

	StandardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
	ACLAuthorizer      = "kafka.security.authorizer.AclAuthorizer"
	RackSelector       = "org.apache.kafka.common.replica.RackAwareReplicaSelector"
)

// The location of the limits file in the broker container.
const (
	LimitsDirectory = "/etc/sluice/limits"
	// LimitsKey is the ConfigMap key of the limits file.
	LimitsKey = "limits.properties"
)
