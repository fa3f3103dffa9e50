// Package inventory works out the ACLs of one Kafka cluster from everything that declares them: Roles,
// KafkaUsers, pods that run kafka-acls, and the resources of ACL tools.
//
// An Inventory is the part of a system.System that has the Kafka clusters, their clients and those sources.
// A Selection picks one cluster, and fills a Set with its ACLs and authorizer config:
//
//	set := &inventory.Set{Inventory: inv}
//	err := errors.Join(selection.Choose(set), selection.AddRoles(set), selection.Finish(set))
//
// It never guesses the cluster. An ACL that may or may not be in force, such as one of a suspended Job, is
// kept apart, and Set.Settle fails if an answer depends on it.
package inventory
