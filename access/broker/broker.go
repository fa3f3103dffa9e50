// Package broker queries a Kafka broker for its ACLs and for the calling client's permissions. Each
// call opens a plaintext connection, and relies on the mesh for encryption.
package broker

import (
	"context"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/kafka"
)

// ACLs returns all ACLs of a cluster. It requires Describe on the cluster.
func ACLs(ctx context.Context, address string) ([]access.Binding, error) {
	return ask(address, func(client *kafka.Client) ([]access.Binding, error) { return client.ACLs(ctx) })
}

// Own returns the operations that the calling client may perform on a topic, or on the cluster if
// topic is empty. It requires no permission. A client that may not describe the resource gets the
// empty set, even if it may perform other operations.
func Own(ctx context.Context, address, topic string) (access.Operations, error) {
	return ask(address, func(client *kafka.Client) (access.Operations, error) { return client.Own(ctx, topic) })
}

// Set returns which of the properties a node sets. It returns no values, because Kafka hides those
// of plugin properties such as the authorizer's. It requires DescribeConfigs on the cluster.
func Set(ctx context.Context, address string, properties ...string) (set []string, err error) {
	return ask(address, func(client *kafka.Client) ([]string, error) { return client.Set(ctx, properties...) })
}

func ask[T any](address string, question func(*kafka.Client) (T, error)) (answer T, err error) {
	client, err := kafka.Connect(kafka.Options{Bootstrap: []string{address}})
	if err != nil {
		return answer, err
	}
	defer client.Close()
	return question(client)
}
