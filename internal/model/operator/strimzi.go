package operator

import (
	"cmp"
	"context"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// strimziOperator adapts package strimzi, which models much more than the brokers.
type strimziOperator struct{}

func (strimziOperator) Config(resource *document.Node) *broker.Config {
	if surroundings.KindOf(resource) != surroundings.StrimziKafka {
		return nil
	}
	kafka := resource.At("spec", "kafka")
	declared := broker.Declared{
		ZooKeeper: resource.At("spec", "zookeeper") != nil && resource.At("metadata", "annotations", "strimzi.io/kraft").Text() != "enabled",
		Versions: []string{cmp.Or(
			fieldValue(kafka.Get("version")).Text, versionOf("strimzi-kafka", kafka.Get("image")), resource.At("status", "kafkaVersion").Text(),
		)},
		VersionRemedy: "set spec.kafka.version",
	}
	for _, listener := range kafka.Get("listeners").Items() {
		declared.Listeners = append(declared.Listeners, strimzi.ReadListener(resource, listener))
	}
	return broker.OfResource(strimziProperties{resource}, declared)
}

// strimziProperties are those that Strimzi generates from a Kafka resource.
type strimziProperties struct{ resource *document.Node }

func (s strimziProperties) Value(name string) broker.Value {
	kafka := s.resource.At("spec", "kafka")
	switch name {
	case identity.AuthorizerProperty:
		kind := fieldValue(kafka.At("authorization", "type"))
		switch kind.Text {
		case "simple":
			kind.Text = identity.StandardAuthorizer
		case "custom":
			return fieldValue(kafka.At("authorization", "authorizerClass"))
		}
		return kind
	case broker.SuperUsersProperty:
		return s.superUsers(kafka.At("authorization", "superUsers"))
	default:
		return fieldValue(kafka.At("config", name))
	}
}

func (s strimziProperties) superUsers(listed *document.Node) broker.Value {
	name := workload.Identify(s.resource)
	// With other authentication than its own certificates, Strimzi's super users depend on its version.
	value := broker.Value{Set: true, Place: script.At(listed)}
	value.Unknown = strimzi.ReadInternalSecurity(context.Background(), s.resource, name.Namespace, surroundings.None{}).Authenticated != mesh.Yes
	var users []string
	if !value.Unknown {
		users = strimzi.OwnSuperUsers(name.Name)
	}
	for _, user := range listed.Items() {
		users = append(users, "User:"+script.Scalar(user))
	}
	value.Text = strings.Join(users, ";")
	return value
}

func (s strimziProperties) All(yield func(string, broker.Value) bool) {
	for _, field := range s.resource.At("spec", "kafka", "config").Entries() {
		if !yield(field.Key, fieldValue(field)) {
			return
		}
	}
}

// Brokers returns nil if the listeners are in a format that Strimzi no longer supports.
func (strimziOperator) Brokers(ctx context.Context, resource *document.Node, namespace string, state surroundings.Surroundings) (pods []*Pods) {
	if surroundings.KindOf(resource) != surroundings.StrimziKafka {
		return nil
	}
	m := strimzi.Describe(ctx, surroundings.Object{Root: resource}, namespace, state)
	if len(m.Listeners) == 0 {
		return nil
	}
	services, listeners := m.Services(), make([]*document.Node, len(m.Listeners))
	for i, listener := range m.Listeners {
		listeners[i] = listener.Node
	}
	for _, g := range m.Brokers() {
		pods = append(pods, &Pods{Services: services, Pod: surroundings.Object{Root: g.Pod}, Listeners: listeners})
	}
	return pods
}
