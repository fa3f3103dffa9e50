package kafka

import (
	"context"
	"crypto/rand"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/access"
)

// ProbeName is part of the name of every resource that AllowIfNone asks about.
const ProbeName = "sluice-probe-"

// AllowIfNone returns allow.everyone.if.no.acl.found: true if any broker has it, and false if no
// running broker does. acls must be the unfiltered result of ACLs.
//
// Kafka hides the value. It is false on a broker that does not set it, or that denies access to a
// resource without ACLs; each broker logs that denial. Access being allowed proves nothing, because
// the client may be a super user.
func (c *Client) AllowIfNone(ctx context.Context, acls []access.Binding) (value, known bool) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	metadata, _, err := c.metadata(ctx)
	if err != nil || len(metadata.Brokers) == 0 {
		return false, false
	}
	values, known := c.configuredValues(ctx, metadata)
	for _, text := range values {
		if text != nil && strings.EqualFold(strings.TrimSpace(*text), "true") {
			return true, true
		}
	}
	if known && !slices.Contains(values, nil) {
		return false, true
	}
	brokers := c.eachBroker(metadata)
	return false, len(brokers) > 0 && !slices.ContainsFunc(brokers, func(broker *kgo.Broker) bool { return !deniesWithoutACL(ctx, broker, acls) })
}

// configuredValues returns the value on each broker that sets the property, or nil where it is
// hidden. complete is false if a broker's config could not be read.
func (c *Client) configuredValues(ctx context.Context, metadata *kmsg.MetadataResponse) (values []*string, complete bool) {
	var missing []int32
	for _, broker := range metadata.Brokers {
		missing = append(missing, broker.NodeID)
	}
	for _, seed := range c.reachableSeeds() {
		response, err := send[*kmsg.DescribeConfigsResponse](ctx, seed, configRequest(metadata, AllowIfNoneProperty))
		if err != nil {
			continue
		}
		own, err := ownConfig(response)
		if err != nil {
			return values, false
		}
		missing = slices.DeleteFunc(missing, func(id int32) bool { return strconv.Itoa(int(id)) == own.ResourceName })
		for _, config := range own.Configs {
			if config.Name == AllowIfNoneProperty {
				values = append(values, config.Value)
			}
		}
	}
	if len(missing) == 0 || c.options.Dial != nil {
		return values, len(missing) == 0
	}
	others, err := kadm.NewClient(c.client).DescribeBrokerConfigs(ctx, missing...)
	complete = err == nil && len(others) == len(missing)
	for _, broker := range others {
		complete = complete && broker.Err == nil
		if at := slices.IndexFunc(broker.Configs, func(config kadm.Config) bool { return config.Key == AllowIfNoneProperty }); at >= 0 {
			values = append(values, broker.Configs[at].Value)
		}
	}
	return values, complete
}

// reachableSeeds returns all bootstrap addresses if they are the only way to the brokers, and
// otherwise the one that is known to respond.
func (c *Client) reachableSeeds() []*kgo.Broker {
	if c.options.Dial != nil {
		return c.seeds
	}
	return []*kgo.Broker{c.seeds[c.current.Load()]}
}

// eachBroker returns a way to each running broker, or nil if there is none.
func (c *Client) eachBroker(metadata *kmsg.MetadataResponse) (all []*kgo.Broker) {
	if seeds := c.reachableSeeds(); len(seeds) >= len(metadata.Brokers) {
		return seeds
	}
	if c.options.Dial != nil {
		return nil
	}
	for _, broker := range metadata.Brokers {
		all = append(all, c.client.Broker(int(broker.NodeID)))
	}
	return all
}

// deniesWithoutACL reports whether a broker denies Describe on a resource that no ACL matches. A
// wildcard ACL matches every name of its type, so there are three types to try.
func deniesWithoutACL(ctx context.Context, broker *kgo.Broker, acls []access.Binding) bool {
	if name := unmatchedName(acls, access.Topic); name != "" {
		response, err := send[*kmsg.MetadataResponse](ctx, broker, metadataRequest(name))
		return err == nil && len(response.Topics) == 1 && response.Topics[0].ErrorCode == kerr.TopicAuthorizationFailed.Code
	}
	if name := unmatchedName(acls, access.Group); name != "" {
		message := kmsg.NewPtrDescribeGroupsRequest()
		message.Groups = []string{name}
		response, err := send[*kmsg.DescribeGroupsResponse](ctx, broker, message)
		return err == nil && len(response.Groups) == 1 && response.Groups[0].ErrorCode == kerr.GroupAuthorizationFailed.Code
	}
	if name := unmatchedName(acls, access.TransactionalID); name != "" {
		message := kmsg.NewPtrDescribeTransactionsRequest()
		message.TransactionalIDs = []string{name}
		response, err := send[*kmsg.DescribeTransactionsResponse](ctx, broker, message)
		return err == nil && len(response.TransactionStates) == 1 && response.TransactionStates[0].ErrorCode == kerr.TransactionalIDAuthorizationFailed.Code
	}
	return false
}

// unmatchedName returns a name that no ACL matches, or "" if it finds none.
func unmatchedName(acls []access.Binding, resource access.Resource) string {
	for _, prefix := range []string{"", "0", "z"} {
		name := prefix + ProbeName + rand.Text()
		if !slices.ContainsFunc(acls, func(b access.Binding) bool {
			return b.Resource == resource && (b.Name == access.Anything && !b.Prefixed || b.Prefixed && strings.HasPrefix(name, b.Name))
		}) {
			return name
		}
	}
	return ""
}
