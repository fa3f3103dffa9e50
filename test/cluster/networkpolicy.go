package main

import (
	"context"
	"fmt"
)

// policyQueue is the netfilter queue on which packets wait for the controller's verdict.
const policyQueue = "100"

// networkPolicy enforces NetworkPolicies with kube-network-policies.
type networkPolicy struct{ program }

func newNetworkPolicy(c *Cluster) part {
	return networkPolicy{program{Cluster: c, name: "networkpolicy", args: []string{"-kubeconfig=" + c.kubeconfig(), "-node=" + nodeName, "-queue=" + policyQueue}}}
}

// Start also queues the first packet of each forwarded connection. The controller's own rules do
// the same, but do not load on a kernel without CONFIG_NFT_QUEUE. FORWARD comes after kube-proxy's
// DNAT, and does not see traffic from the node, which a NetworkPolicy never blocks.
func (n networkPolicy) Start(ctx context.Context) error {
	const rule = " FORWARD --table mangle --match conntrack --ctstate NEW --jump NFQUEUE --queue-num " + policyQueue
	if err := n.inside(ctx, "sh", "-c", "iptables --wait --check"+rule+" 2>/dev/null || iptables --wait --append"+rule); err != nil {
		return fmt.Errorf("the kernel needs CONFIG_NETFILTER_XT_TARGET_NFQUEUE to enforce NetworkPolicies: %w", err)
	}
	return n.program.Start(ctx)
}

// Ready waits until the controller reads the queue, which it does once its caches are filled.
func (n networkPolicy) Ready(ctx context.Context) error {
	return n.poll(ctx, n.name, func(ctx context.Context) error {
		return n.inside(ctx, "grep", "-q", "^ *"+policyQueue+" ", "/proc/net/netfilter/nfnetlink_queue")
	})
}
