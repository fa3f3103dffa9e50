package kafka

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/internal/strs"
)

// The broker properties that allow more than the ACLs do.
const (
	SuperUsersProperty  = "super.users"
	AllowIfNoneProperty = "allow.everyone.if.no.acl.found"
)

// Set returns which of the properties the connected broker sets. It returns no values, because
// Kafka hides those of plugin properties such as the authorizer's. It requires DescribeConfigs on
// the cluster.
func (c *Client) Set(ctx context.Context, properties ...string) ([]string, error) {
	configs, err := c.describe(ctx, properties...)
	return strs.Of(configs, func(config kmsg.DescribeConfigsResponseResourceConfig) string { return config.Name }), err
}

// Property returns the value of one of Kafka's own properties on the connected broker, or "". It
// requires DescribeConfigs on the cluster.
func (c *Client) Property(ctx context.Context, property string) (string, error) {
	configs, err := c.describe(ctx, property)
	if len(configs) == 0 || configs[0].Value == nil {
		return "", err
	}
	return *configs[0].Value, nil
}

func (c *Client) describe(ctx context.Context, properties ...string) ([]kmsg.DescribeConfigsResponseResourceConfig, error) {
	metadata, _, err := c.metadata(ctx)
	if err != nil {
		return nil, err
	}
	response, address, err := request[*kmsg.DescribeConfigsResponse](ctx, c, configRequest(metadata, properties...))
	if err != nil {
		return nil, err
	}
	own, err := ownConfig(response)
	if err != nil {
		return nil, fmt.Errorf("reading the broker config from %s: %w", address, err)
	}
	return slices.DeleteFunc(own.Configs, func(config kmsg.DescribeConfigsResponseResourceConfig) bool {
		return !slices.Contains(properties, config.Name)
	}), nil
}

// configRequest asks for properties of all brokers. A broker only describes its own config, and a
// bootstrap address does not say which broker it reaches.
func configRequest(metadata *kmsg.MetadataResponse, properties ...string) *kmsg.DescribeConfigsRequest {
	message := kmsg.NewPtrDescribeConfigsRequest()
	for _, broker := range metadata.Brokers {
		resource := kmsg.NewDescribeConfigsRequestResource()
		resource.ResourceType, resource.ResourceName, resource.ConfigNames = kmsg.ConfigResourceTypeBroker, strconv.Itoa(int(broker.NodeID)), properties
		message.Resources = append(message.Resources, resource)
	}
	return message
}

// ownConfig returns the config of the broker that responded to a configRequest.
func ownConfig(response *kmsg.DescribeConfigsResponse) (*kmsg.DescribeConfigsResponseResource, error) {
	// The other brokers' entries are invalid requests.
	code := kerr.InvalidRequest.Code
	for i, resource := range response.Resources {
		if resource.ErrorCode == 0 {
			return &response.Resources[i], nil
		}
		if resource.ErrorCode != kerr.InvalidRequest.Code {
			code = resource.ErrorCode
		}
	}
	return nil, responseError(code, nil, "this requires DescribeConfigs on the cluster")
}
