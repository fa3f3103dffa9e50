package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/access"
)

const (
	// forwardTimeout outlasts the election of a KRaft leader. A broker itself waits for a minute.
	forwardTimeout = 6 * time.Second
	// maxIsolated is the number of isolated brokers after which the quorum is presumably down.
	maxIsolated = 3
)

// ErrIsolated means that a broker cannot reach the KRaft controllers. It still passes a TCP probe,
// and answers from the metadata that it had before.
var ErrIsolated = errors.New("cannot reach the KRaft controllers, so the listed ACLs may be outdated; check the quorum and the broker's connection to it")

// CurrentACLs is like ACLs, but moves on to another bootstrap address if the broker is isolated. If it
// finds none that is not, it returns that broker's ACLs together with ErrIsolated.
//
// It does not detect a broker that has lost ZooKeeper: each request that could would block one of the
// broker's request handlers until ZooKeeper is back.
func (c *Client) CurrentACLs(ctx context.Context) ([]access.Binding, error) {
	acls, err := c.ACLs(ctx)
	if err != nil {
		return nil, err
	}
	if isKRaft, err := c.readMode(ctx); err != nil || !isKRaft {
		return acls, err
	}
	first := int(c.current.Load())
	var isolated []string
	for i := 0; i < len(c.seeds) && len(isolated) < maxIsolated; i++ {
		at := (first + i) % len(c.seeds)
		switch err := c.reachControllers(ctx, at); {
		case ctx.Err() != nil:
			return nil, fmt.Errorf("waiting for %s: %w", c.options.Bootstrap[at], context.Cause(ctx))
		case err == nil && i == 0:
			return acls, nil
		case err == nil:
			c.current.Store(int32(at))
			return c.ACLs(ctx)
		case i == 0 || errors.Is(err, ErrIsolated):
			isolated = append(isolated, c.options.Bootstrap[at])
		}
	}
	return acls, fmt.Errorf("%s %w", strings.Join(isolated, ", "), ErrIsolated)
}

// UsesZooKeeper reports whether the last call of CurrentACLs reached a broker in ZooKeeper mode.
func (c *Client) UsesZooKeeper() bool { return c.zooKeeper.Load() }

// readMode tells the modes apart by the requests that the broker supports.
func (c *Client) readMode(ctx context.Context) (isKRaft bool, err error) {
	message := kmsg.NewPtrApiVersionsRequest()
	message.ClientSoftwareName, message.ClientSoftwareVersion = "sluice", "1"
	response, _, err := request[*kmsg.ApiVersionsResponse](ctx, c, message)
	if err != nil {
		return false, err
	}
	supports := func(key kmsg.Key) bool {
		return slices.ContainsFunc(response.ApiKeys, func(api kmsg.ApiVersionsResponseApiKey) bool { return api.ApiKey == key.Int16() })
	}
	isKRaft = supports(kmsg.DescribeQuorum)
	c.zooKeeper.Store(!isKRaft && supports(kmsg.LeaderAndISR))
	return isKRaft, nil
}

// reachControllers sends a request that a broker can only answer by forwarding it to the active
// controller. A denial is no sign of isolation: hosted clusters deny it to all clients.
func (c *Client) reachControllers(ctx context.Context, seed int) error {
	ctx, cancel := context.WithTimeout(ctx, forwardTimeout)
	defer cancel()
	response, err := send[*kmsg.DescribeQuorumResponse](ctx, c.seeds[seed], quorumRequest())
	if err != nil && ctx.Err() != nil {
		return ErrIsolated
	} else if err != nil {
		return err
	}
	code := response.ErrorCode
	if code == 0 && len(response.Topics) > 0 && len(response.Topics[0].Partitions) > 0 {
		code = response.Topics[0].Partitions[0].ErrorCode
	}
	if kerr.IsRetriable(kerr.ErrorForCode(code)) {
		return ErrIsolated
	}
	return nil
}
