package objects

import (
	"cmp"
	"context"
	"slices"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

func strimziUsers(ctx context.Context, in facts.Home, state surroundings.Surroundings) []facts.Instance {
	one := &user{Home: in, kind: facts.StrimziUser, acls: strimziACLs(in), grants: facts.Nearest(in.Root, "spec", "authorization"), cluster: strimziCluster(ctx, in, state, "userOperator")}
	return append([]facts.Instance{one}, finishACLs(ctx, one.acls, state)...)
}

func strimziTopics(ctx context.Context, in facts.Home, state surroundings.Surroundings) []facts.Instance {
	return []facts.Instance{&user{Home: in, kind: facts.StrimziTopic, grants: facts.Nearest(in.Root, "spec"), cluster: strimziCluster(ctx, in, state, "topicOperator")}}
}

// strimziCluster looks up the Kafka resource of a KafkaUser or KafkaTopic. The Entity Operator
// watches only the Kafka resource's namespace or its watchedNamespace. If the resource does not
// configure the operator, a standalone one is assumed.
func strimziCluster(ctx context.Context, in facts.Home, state surroundings.Surroundings, operator string) userCluster {
	label := []string{"metadata", "labels", strimzi.ClusterLabel}
	cluster := userCluster{name: in.Root.At(label...).Text(), at: facts.Nearest(in.Root, label...), in: facts.Nearest(in.Root, "metadata", "namespace"), authorizes: mesh.Unknown}
	cluster.foundIn = misplacedCluster(ctx, in, state, surroundings.StrimziKafka, in.Name.Namespace, cluster.name, func(kafka surroundings.Object) bool {
		settings := kafka.Root.At("spec", "entityOperator", operator)
		return settings == nil || settings.Get("watchedNamespace").Text() == in.Name.Namespace
	})
	for _, namespace := range append([]string{in.Name.Namespace}, state.NamespacesWith(surroundings.StrimziKafka, cluster.name)...) {
		kafka, known := state.Object(ctx, surroundings.StrimziKafka, namespace, cluster.name)
		watched := cmp.Or(kafka.Root.At("spec", "entityOperator", operator, "watchedNamespace").Text(), namespace)
		if known != surroundings.Found || namespace != in.Name.Namespace && watched != in.Name.Namespace {
			continue
		}
		cluster.setAuthorizes(kafka.Root.At("spec", "kafka", "authorization") != nil)
		cluster.version = kafka.Root.At("spec", "kafka", "version").Text()
		for _, entry := range kafka.Root.At("spec", "kafka", "authorization", "superUsers").Items() {
			cluster.superUsers = append(cluster.superUsers, entry.Text())
		}
		break
	}
	return cluster
}

// strimziPrincipal returns a KafkaUser's principal: its certificate subject or its SASL username.
func strimziPrincipal(in facts.Home) string {
	if facts.IsOneOf(in.Root.At("spec", "authentication", "type").Text(), "tls", "tls-external") {
		return "User:CN=" + in.Name.Name
	}
	return "User:" + in.Name.Name
}

// strimziACLs returns a KafkaUser's ACLs, one per operation.
func strimziACLs(in facts.Home) (all []*acl) {
	for _, entry := range in.Root.At("spec", "authorization", "acls").Items() {
		resource := entry.Get("resource")
		template := acl{
			Home: in, origin: "strimzi", principal: strimziPrincipal(in), permission: cmp.Or(entry.Get("type").Text(), "allow"),
			name: resource.Get("name").Text(), pattern: patternNamed(resource.Get("patternType").Text()), host: cmp.Or(entry.Get("host").Text(), "*"),
			entry: facts.At(entry), atPrincipal: facts.Nearest(in.Root, "metadata", "name"), atResource: facts.Nearest(entry, "resource", "type"),
			atName: facts.Nearest(entry, "resource", "name"), atPattern: facts.Nearest(entry, "resource", "patternType"), atHost: facts.Nearest(entry, "host"),
		}
		if template.resource = resourceNamed(resource.Get("type").Text()); template.resource == "cluster" {
			template.name, template.pattern, template.atName = "kafka-cluster", "literal", template.atResource
		}
		written := entry.Get("operations").Items()
		if single := entry.Get("operation"); single != nil {
			written = append(slices.Clip(written), single)
		}
		for _, operation := range written {
			one := template
			one.operation, one.atOperation = operationNamed(operation.Text()), facts.At(operation)
			all = append(all, &one)
		}
	}
	return all
}
