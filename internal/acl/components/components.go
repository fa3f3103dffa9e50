// Package components derives the permissions that Kafka Connect, a schema registry, MirrorMaker or a
// Streams application needs for itself. Package access has those of their Kafka clients.
package components

import (
	"cmp"
	"errors"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// Registry is a product that stores schemas, or zero for any other client.
type Registry uint8

// The values of Registry.
const (
	Confluent Registry = iota + 1
	Apicurio
)

func need(operations access.Operations, resource access.Resource, name string, prefixed bool) (all []access.Requirement) {
	for operation := range operations.Each() {
		all = append(all, access.Requirement{Operation: operation, Pattern: access.Pattern{Resource: resource, Name: name, Prefixed: prefixed}})
	}
	return all
}

// Request returns what a client needs. With firstStart, that includes creating its internal topics, and
// a Streams application need not name its other topics.
func Request(client *access.Client, registry Registry, firstStart bool) (request access.Request, err error) {
	var topics []string
	request.Client = true
	switch setting := client.Setting; {
	case registry != 0:
		if topics, request.Needs, err = registry.store(setting); err != nil {
			return request, err
		}
	case firstStart && len(client.Reads)+len(client.Writes) == 0 && setting("application.id") != "":
		return streamsAlone(*client)
	default:
		if request, err = client.Request(); err == nil && firstStart && setting("clusters") == "" && setting("config.storage.topic") != "" {
			topics = []string{setting("config.storage.topic"), setting("offset.storage.topic"), setting("status.storage.topic")}
		}
	}
	for i := 0; firstStart && i < len(topics); i++ {
		// Each server also checks the cleanup policy of a topic that exists.
		request.Needs = append(request.Needs, need(access.Create|access.DescribeConfigs, access.Topic, topics[i], false)...)
	}
	return request, err
}

// streamsAlone returns the request of a Streams application without its input and output topics.
func streamsAlone(client access.Client) (access.Request, error) {
	client.Reads = []string{"input"}
	request, err := client.Request()
	if err == nil {
		request.Needs = request.Needs[1:]
	}
	return request, err
}

// store returns the topics in which a registry keeps its data, and its requirements once they exist.
//
// Sources: KafkaStore.java and KafkaGroupLeaderElector.java of confluentinc/schema-registry, and
// KafkaSqlFactory.java of Apicurio/apicurio-registry.
func (r Registry) store(setting func(string) string) (topics []string, needs []access.Requirement, err error) {
	value := func(name, standard string) string { return cmp.Or(strings.TrimSpace(setting(name)), standard) }
	switch {
	case r == Confluent:
		topics = []string{value("kafkastore.topic", "_schemas")}
		needs = append(need(access.Read, access.Group, value("schema.registry.group.id", "schema-registry"), false), need(access.DescribeConfigs, access.Topic, topics[0], false)...)
	case setting("apicurio.storage.kind") != "kafkasql":
		return nil, nil, errors.New("only Apicurio Registry 3 with APICURIO_STORAGE_KIND=kafkasql has Kafka permissions that Sluice can derive")
	default:
		topics = []string{
			value("apicurio.kafkasql.topic", "kafkasql-journal"), value("apicurio.kafkasql.snapshots.topic", "kafkasql-snapshots"), value("apicurio.events.kafka.topic", "registry-events"),
		}
		needs = need(access.Read, access.Group, value("apicurio.kafkasql.consumer.group-prefix", "apicurio-"), true)
	}
	for _, topic := range topics {
		needs = append(needs, need(access.Read|access.Write, access.Topic, topic, false)...)
	}
	return topics, needs, nil
}
