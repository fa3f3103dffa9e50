package strimzi

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// UserOperator is the User Operator of a Kafka resource.
type UserOperator struct {
	// Namespace is the only one whose KafkaUsers it applies.
	Namespace string
	// SparesWildcard is whether it is older than 0.48, and so leaves the ACLs of * and ANONYMOUS alone.
	SparesWildcard mesh.Answer

	ignored IgnoredUsers
}

// WatchedNamespace returns the namespace in which the User Operator of a Kafka resource looks for KafkaUsers.
func WatchedNamespace(kafka *document.Node, namespace string) string {
	return cmp.Or(kafka.At("spec", "entityOperator", "userOperator", "watchedNamespace").Text(), namespace)
}

// ReadUserOperator returns nil unless a Kafka resource in a namespace has a User Operator.
func ReadUserOperator(ctx context.Context, kafka *document.Node, namespace string, around surroundings.Surroundings) *UserOperator {
	if operator := kafka.At("spec", "entityOperator", "userOperator"); operator == nil || operator.Kind == document.Null {
		return nil
	}
	old := map[mesh.Answer]mesh.Answer{mesh.Yes: mesh.No, mesh.No: mesh.Yes, mesh.Unknown: mesh.Unknown}
	return &UserOperator{
		Namespace:      WatchedNamespace(kafka, namespace),
		SparesWildcard: old[InferVersion(ctx, kafka, namespace, around).IgnorePattern.Answer],
		ignored:        ReadIgnoredUsers(ctx, kafka, namespace, around),
	}
}

// Spares reports whether the operator leaves alone the ACLs of a principal that no KafkaUser declares.
func (o *UserOperator) Spares(principal string) bool {
	name, isUser := strings.CutPrefix(principal, "User:")
	switch {
	case !isUser:
		return true
	case o.SparesWildcard == mesh.Yes:
		return name == "*" || name == "ANONYMOUS"
	default:
		return o.ignored.Ignores(strings.TrimPrefix(name, "CN=")) == mesh.Yes
	}
}

// Objection returns why ACLs must not be written for a principal that the operator does not spare, or nil.
// kafka names its Kafka resource.
func (o *UserOperator) Objection(kafka, principal string) error {
	if o.Spares(principal) {
		return nil
	}
	pattern := AllServiceAccounts
	if strings.HasPrefix(principal, "User:"+strings.TrimSuffix(AllTokens, ".*")) {
		pattern = AllTokens
	}
	return fmt.Errorf("the User Operator of Kafka %s may delete the ACLs of %s; on Strimzi 0.48 or later, write %s as a plain value that matches it, as %s does for service accounts",
		kafka, principal, IgnoredUsersVariable, pattern)
}

// OwnSuperUsers returns the super users that Strimzi adds for its components
// (KafkaBrokerConfigurationBuilder.withAuthorization).
func OwnSuperUsers(cluster string) []string {
	all := []string{"User:CN=cluster-operator,O=io.strimzi"}
	for _, component := range []string{"kafka", "entity-topic-operator", "entity-user-operator", "kafka-exporter", "cruise-control"} {
		all = append(all, "User:CN="+cluster+"-"+component+",O=io.strimzi")
	}
	return all
}
