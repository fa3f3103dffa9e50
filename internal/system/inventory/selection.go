package inventory

import (
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/meshid/satoken"
)

// Selection says which Kafka cluster's ACLs are wanted, and what the user has told about it. Errors name
// the flags that the fields come from.
type Selection struct {
	// Cluster, SuperUsers, AllowIfNone, TrustDomain and PartitionACLs are the values of --cluster,
	// --super-users, --allow-if-none, --trust-domain and --partition-acls.
	Cluster, SuperUsers string
	AllowIfNone         bool
	TrustDomain         string
	PartitionACLs       PartitionSupport
	// ClusterLabel and Identity are the values of --cluster-label and --identity.
	ClusterLabel string
	Identity     satoken.Identity
	// User is the KafkaUser named by --as, in UserNamespace if that is set. It selects the Kafka cluster.
	User, UserNamespace string
	// ClientsCluster finds the Kafka cluster of the workload named by --as, and may be nil. reached is its
	// result, which stands in for --cluster.
	ClientsCluster func(*Inventory) []pods.ClusterName
	reached        []pods.ClusterName
	// Weighs is true for a caller that calls Set.Settle. For the others, an ACL that may or may not be
	// in force is an error.
	Weighs bool
	// Asks is true for a question about access, which counts Roles as the controller applies them. The other
	// commands take them as declared.
	Asks bool
	// ACLsOnly ignores the brokers' config in the manifests.
	ACLsOnly bool
	// ChangesACLs is true for acl apply.
	ChangesACLs bool
	// BrokersNamespace, BrokersNaming and BrokersIdentity describe the running brokers that Roles are applied to.
	BrokersNamespace string
	BrokersNaming    func(namespace, name string) string
	BrokersIdentity  satoken.Identity
	// Notify prints a warning.
	Notify func(error)
}
