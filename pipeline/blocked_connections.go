package pipeline

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// The failures that connection rules report. Other failures, and TLS between the pods of one
// workload, are covered by the rules for pods and Services.
var (
	byPolicy = []verdict.Code{verdict.LinkDenied, verdict.LinkNotAllowed}
	byTLS    = []verdict.Code{verdict.LinkNoSidecar, verdict.LinkPlainToStrict, verdict.LinkTLSDisabled, verdict.LinkBypassed}
	// byAddress applies only to clients in the cluster.
	byAddress = []verdict.Code{verdict.LinkOutside, verdict.LinkNoPort, verdict.LinkNotListening, verdict.LinkReserved}
)

// BlockedConnections maps clients to their connections that are certain to fail or that rely on
// protocol detection. Connections with the same cause in a manifest are merged under the first
// client.
type BlockedConnections map[verdict.Object][]*objects.Connection

// Endings traces the connections from the workloads under review to Kafka and ZooKeeper, and
// returns the blocked ones.
func (n *Network) Endings(ctx context.Context) BlockedConnections {
	all := &blockedCollector{BlockedConnections{}, map[blockedKey]*objects.Connection{}}
	record := func(member *Member, to Address, one *links.Connection) {
		if hop := reportableHop(member, one); hop != nil {
			home := facts.Home{Object: surroundings.Object{Root: member.In.Root}, Name: member.Named()}
			all.add(&objects.Connection{Home: home, Connection: one, Missing: n.missingRuleFact(ctx, member, to, one)}, hop)
		}
	}
	for _, member := range n.Members {
		if !member.underReview {
			continue
		}
		for _, to := range n.configuredAddresses(ctx, member) {
			one := n.follow(ctx, member, to)
			record(member, to, one)
			if one.Next != nil && one.Answer != mesh.No {
				record(member, to, one.Next)
			}
		}
	}
	n.addBlockedStrimzi(ctx, all)
	n.addBlockedIngress(ctx, all.BlockedConnections)
	return all.BlockedConnections
}

// blockedCollector builds BlockedConnections, merging connections with the same cause and fix.
type blockedCollector struct {
	BlockedConnections
	first map[blockedKey]*objects.Connection
}

type blockedKey struct {
	at   *document.Node
	kind objects.ClientKind
	// missing is the YAML of the objects that fix it, which differs by server. fix and server
	// distinguish Strimzi's internal connections.
	missing, fix string
	server       verdict.Object
}

func (e *blockedCollector) add(found *objects.Connection, hop *links.Hop) {
	key := blockedKey{at: hop.Node, kind: found.Kind}
	if found.Missing != nil {
		key.missing = found.Missing.Text
	}
	if found.Kind != objects.OtherClient {
		key.fix, key.server = found.Fix, found.Server.Object
	}
	if before := e.first[key]; before != nil && (key.at != nil || found.Kind != objects.OtherClient) {
		if before.Name != found.Name {
			before.Others++
		}
		return
	}
	e.first[key] = found
	e.BlockedConnections[found.Name] = append(e.BlockedConnections[found.Name], found)
}

// reportableHop returns the hop that a rule should report for a connection to Kafka or ZooKeeper:
// where it fails, or the port that relies on protocol detection. It returns nil if there is none.
func reportableHop(from *Member, c *links.Connection) *links.Hop {
	if c.Server == nil || len(c.Server.Ports) == 0 {
		return nil
	}
	failed := objects.Ending(c)
	switch {
	case failed == nil:
		return c.Guessed()
	case c.Next != nil && len(c.Unruled) == 0: // the server's rules cover failures at the advertised address
		return nil
	case slices.Contains(byPolicy, failed.Code), slices.Contains(byAddress, failed.Code), slices.Contains(byTLS, failed.Code) && c.Server.End != from.End:
		return failed
	default:
		return nil
	}
}

// of returns the blocked connections of the object under review, as rule inputs.
func (e BlockedConnections) of(root *document.Node, name verdict.Object) (all []facts.Instance) {
	for _, one := range e[name] {
		own := *one
		own.Root = root
		all = append(all, &own)
	}
	return all
}
