package audit

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/network/migration"
	"github.com/sluice-dev/sluice/internal/network/operatornet"
	"github.com/sluice-dev/sluice/internal/ops/restart"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// maxCuts limits the causes in one message.
const maxCuts = 4

// checkModeChanges blocks the workloads whose restart would cut a connection to Kafka or ZooKeeper, each
// for its gravest reason. It returns the connections of other clients that are unknown, by workload.
func (b *blockedSearch) checkModeChanges(ctx context.Context) (warnings map[verdict.Object]string, err error) {
	if len(b.changes) == 0 {
		return warnings, nil
	}
	after, err := b.restarted(ctx)
	if err != nil {
		return nil, fmt.Errorf("checking the pods that change their mesh mode: %w", err)
	}
	var owners []verdict.Object
	changes, peers, clients := map[verdict.Object]*modeChange{}, map[verdict.Object][]*graph.Connection{}, map[verdict.Object][]*graph.Connection{}
	for _, member := range after.Members {
		change, owner := b.changes[workload.Identify(member.In.Root)], workload.OwnerOf(member.In.Root)
		if change == nil {
			continue
		}
		if changes[owner] == nil {
			owners, changes[owner] = append(owners, owner), change
		}
		for _, cut := range after.DuringRestart(ctx, member) {
			if cut.Rule != objects.OtherClient.Rule() || cut.From.Object == owner {
				peers[owner] = append(peers[owner], cut)
			} else {
				clients[owner] = append(clients[owner], cut)
			}
		}
	}
	warnings = map[verdict.Object]string{}
	for _, owner := range owners {
		for _, outcome := range []struct {
			code verdict.Code
			cuts string
		}{
			{restart.CutsOffPeers, describeCuts(peers[owner], mesh.No)},
			{restart.CutsOffClients, describeCuts(clients[owner], mesh.No)},
			{restart.PeersUnknown, describeCuts(peers[owner], mesh.Unknown)},
		} {
			if outcome.cuts != "" {
				b.add(BlockedWorkload{owner, outcome.code, changes[owner].String() + ". Then " + outcome.cuts})
			}
		}
		warnings[owner] = describeCuts(clients[owner], mesh.Unknown)
	}
	return warnings, ctx.Err()
}

// restarted returns the network after the mode changes, with the present one as its origin.
func (b *blockedSearch) restarted(ctx context.Context) (*graph.Network, error) {
	// One pod of each group stands apart, so that a workload can be in two modes at once.
	first := map[string]verdict.Object{}
	loaded, err := b.cluster.load(ctx, b.settings, func(pod *document.Node) string {
		name, variant := workload.Identify(pod), meshVariant(pod)
		if b.changes[name] == nil {
			return variant
		}
		group := workload.OwnerOf(pod).String() + " " + variant
		first[group] = cmp.Or(first[group], name)
		return fmt.Sprint(variant, " changes ", first[group] == name)
	})
	if err != nil {
		return nil, err
	}
	before, err := loaded.Network(ctx)
	if err != nil {
		return nil, err
	}
	source := loaded.Source
	source.Objects = slices.Clone(source.Objects)
	for i, request := range source.Objects {
		if change := b.changes[workload.Identify(request.Root)]; change != nil {
			next := migration.Replace(ctx, request.Root, change.template, change.to, source.Pipeline.State())
			source.Objects[i].Root, source.Objects[i].Replicas = next, workload.Replicas(next)
		}
	}
	after, err := system.Load(source).Network(ctx)
	if err == nil {
		after.MovesFrom(before, "")
	}
	return after, err
}

// describeCuts lists the connections with the given answer, with the ports that have one cause together.
func describeCuts(all []*graph.Connection, answer mesh.Answer) string {
	type cause struct{ from, to, because, fix string }
	var causes []cause
	ports := map[cause][]int{}
	for _, c := range all {
		if c.Answer != answer {
			continue
		}
		key := cause{c.From.Object.Namespace + "/" + c.From.Object.Name, c.To, c.Because, c.Fix}
		if c.Server != nil && c.Port != 0 {
			key.to = c.Server.Object.Namespace + "/" + c.Server.Object.Name
		}
		// The same policy often fails for several reasons, such as a missing sidecar at either end.
		if at := slices.IndexFunc(causes, func(known cause) bool {
			return known.from == key.from && known.to == key.to && known.fix == key.fix && lastClause(known.because) == lastClause(key.because)
		}); at >= 0 {
			key = causes[at]
		} else {
			causes = append(causes, key)
		}
		if c.Server != nil && c.Port != 0 {
			ports[key] = append(ports[key], c.Port)
		}
	}
	var sentences []string
	for _, one := range causes[:min(len(causes), maxCuts)] {
		to := one.to
		if len(ports[one]) > 0 {
			to += " on " + operatornet.PortList(ports[one])
		}
		if answer == mesh.No {
			sentences = append(sentences, fmt.Sprintf("%s cannot reach %s (%s): %s", one.from, to, one.because, one.fix))
		} else {
			sentences = append(sentences, fmt.Sprintf("it is unknown whether %s can reach %s: %s", one.from, to, one.because))
		}
	}
	if more := len(causes) - maxCuts; more > 0 {
		sentences = append(sentences, fmt.Sprintf("the same goes for %d more", more))
	}
	return strings.Join(sentences, ". Also, ")
}

func lastClause(text string) string { return text[strings.LastIndex(text, ";")+1:] }
