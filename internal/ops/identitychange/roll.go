package identitychange

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/sluice-dev/sluice/catalogue"
)

// restart restarts the stale pods, and returns once the cluster is whole and has none. It looks
// again after each pass, because a pod that was being replaced may have missed the change.
func (p *Plan) restart(ctx context.Context, stale func(*pool, node) bool) error {
	var restarted []types.NamespacedName
	for whole := false; ; whole = true {
		c, err := p.await(ctx, func(*cluster) error { return nil })
		if err != nil {
			return err
		}
		pods := c.pods(stale)
		if at := slices.IndexFunc(pods, func(pod types.NamespacedName) bool { return slices.Contains(restarted, pod) }); at >= 0 {
			return fmt.Errorf("pod %s was restarted and did not get the change; check that no other tool reverts it, and see sluice audit", pods[at].Name)
		}
		switch {
		case len(pods) > 0:
			restarted, err = append(restarted, pods...), p.Restarter.Roll(ctx, pods, &p.Templates)
		case !whole:
			err = p.Restarter.Settle(ctx, c.pods(everyPod))
		default:
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// verifyNodes checks that no pod is missing or stale, and connects to each broker. settle is for a
// run without restarts, which has not yet waited for the ISRs.
func (t *Target) verifyNodes(ctx context.Context, settle bool, stale func(*pool, node) bool) error {
	c, err := t.observe(ctx)
	if err == nil && settle {
		err = t.Restarter.Settle(ctx, c.pods(everyPod))
	}
	if err != nil {
		return err
	}
	var lines []string
	_, err = t.await(ctx, func(c *cluster) (err error) {
		lines, err = c.describeNodes(ctx, stale)
		return err
	})
	for _, line := range lines {
		t.say("  %s", line)
	}
	return err
}

func (c *cluster) describeNodes(ctx context.Context, stale func(*pool, node) bool) (lines []string, err error) {
	for _, p := range c.pools {
		if len(p.nodes) != p.replicas() {
			return lines, fmt.Errorf("%s has %d of %d pods; check its events", p, len(p.nodes), p.replicas())
		}
		for _, n := range p.nodes {
			line := fmt.Sprintf("%s has %s", n.pod.Name, shapeOf(n.Workload))
			if stale(p, n) {
				return lines, fmt.Errorf("%s, and did not get the change; run the command again", line)
			}
			if runs(n.Workload, catalogue.Broker) {
				how, err := c.Brokers.Reach(ctx, n.pod.Name)
				if err != nil {
					return lines, fmt.Errorf("connecting to %s: %w", n.pod.Name, err)
				}
				line += "; " + how
			}
			lines = append(lines, line)
		}
	}
	return lines, nil
}
