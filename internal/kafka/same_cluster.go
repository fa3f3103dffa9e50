package kafka

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"github.com/sluice-dev/sluice/access"
)

// SameCluster reports whether two clients reach one Kafka cluster. Copies of a manifest share their cluster
// ID and often their advertised names, and one cluster advertises other names on each listener. So each
// client creates a temporary ACL that applies to nobody, which requires Alter on the cluster.
func SameCluster(ctx context.Context, a, b *Client) (same bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	var markers, listed []access.Binding
	for _, c := range []*Client{a, b} {
		marker := access.Binding{
			Pattern: access.Pattern{Resource: access.Group, Name: "sluice-marker-" + rand.Text()}, Principal: "Sluice:marker", Host: access.Anywhere, Operation: access.Describe,
		}
		markers = append(markers, marker)
		defer c.remove(ctx, marker) //nolint:gocritic // both must exist until the end
		if listed, err = c.createAndList(ctx, marker); err != nil {
			return false, err
		}
	}
	// A broker applies changes in order, so one that lists the second marker would also list the first.
	return slices.Contains(listed, markers[0]), nil
}

// createAndList returns all ACLs, as soon as they include a new one.
func (c *Client) createAndList(ctx context.Context, b access.Binding) ([]access.Binding, error) {
	if err := c.CreateACLs(ctx, []access.Binding{b}); err != nil {
		return nil, err
	}
	for {
		if acls, err := c.ACLs(ctx); err != nil || slices.Contains(acls, b) {
			return acls, err
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("waiting for the broker to list a new ACL: %w", context.Cause(ctx))
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// remove also works after ctx is done. A marker that stays grants nothing.
func (c *Client) remove(ctx context.Context, marker access.Binding) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), forwardTimeout)
	defer cancel()
	_ = c.DeleteACLs(ctx, []access.Binding{marker})
}
