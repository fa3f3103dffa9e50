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

// Of other endings rules about pods and Services speak, and of the TLS between pods of one workload.
var (
	byPolicy = []verdict.Code{verdict.LinkDenied, verdict.LinkNotAllowed}
	byTLS    = []verdict.Code{verdict.LinkNoSidecar, verdict.LinkPlainToStrict, verdict.LinkTLSDisabled, verdict.LinkBypassed}
	// byAddress are those of clients inside.
	byAddress = []verdict.Code{verdict.LinkOutside, verdict.LinkNoPort, verdict.LinkNotListening, verdict.LinkReserved}
)

// BlockedConnections are the connections of a network that certainly end on their way, by their clients, and those at
// whose port a protocol is guessed. Those of the same place of a manifest are one, of the first client.
type BlockedConnections map[verdict.Object][]*objects.Connection

// BlockedConnections follows all connections of those who are judged to Kafka and ZooKeeper.
func (n *Network) Endings(ctx context.Context) BlockedConnections {
	all := &endings{BlockedConnections{}, map[ending]*objects.Connection{}}
	tell := func(member *Member, to Address, one *links.Connection) {
		if hop := telling(member, one); hop != nil {
			home := facts.Home{Object: surroundings.Object{Root: member.In.Root}, Name: member.Named()}
			all.add(&objects.Connection{Home: home, Connection: one, Missing: n.lacking(ctx, member, to, one)}, hop)
		}
	}
	for _, member := range n.Members {
		if !member.judged {
			continue
		}
		for _, to := range n.dialled(ctx, member) {
			one := n.follow(ctx, member, to)
			tell(member, to, one)
			if one.Next != nil && one.Answer != mesh.No {
				tell(member, to, one.Next)
			}
		}
	}
	n.dutyEndings(ctx, all)
	n.endOutside(ctx, all.BlockedConnections)
	return all.BlockedConnections
}

// endings collects Endings, and merges those that have the same cause and the same fix.
type endings struct {
	BlockedConnections
	first map[ending]*objects.Connection
}

type ending struct {
	at   *document.Node
	kind objects.ClientKind
	// missing is the text of the objects that fix it, which differ by server. fix and server tell
	// Strimzi's own connections apart.
	missing, fix string
	server       verdict.Object
}

func (e *endings) add(found *objects.Connection, hop *links.Hop) {
	key := ending{at: hop.Node, kind: found.Kind}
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

// telling is the hop of a connection to Kafka or ZooKeeper of which a rule speaks: where it ends, or the port
// whose protocol the client's proxy has to guess. It is nil where there is nothing to say.
func telling(from *Member, c *links.Connection) *links.Hop {
	if c.Server == nil || len(c.Server.Ports) == 0 {
		return nil
	}
	ending := objects.Ending(c)
	switch {
	case ending == nil:
		return c.Guessed()
	case c.Next != nil && len(c.Unruled) == 0: // where clients are sent on, rules about the servers speak
		return nil
	case slices.Contains(byPolicy, ending.Code), slices.Contains(byAddress, ending.Code), slices.Contains(byTLS, ending.Code) && c.Server.End != from.End:
		return ending
	default:
		return nil
	}
}

// of returns those of an object, as it is reviewed.
func (e BlockedConnections) of(root *document.Node, name verdict.Object) (all []facts.Instance) {
	for _, one := range e[name] {
		own := *one
		own.Root = root
		all = append(all, &own)
	}
	return all
}
