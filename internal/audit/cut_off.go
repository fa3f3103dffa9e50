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
	"github.com/sluice-dev/sluice/internal/system/pipeline"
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
	cuts, err := b.cuts(ctx)
	if err != nil {
		return nil, fmt.Errorf("checking the pods that change their mesh mode: %w", err)
	}
	var owners []verdict.Object
	changes, peers, clients := map[verdict.Object]*modeChange{}, map[verdict.Object][]*graph.Connection{}, map[verdict.Object][]*graph.Connection{}
	for _, cut := range cuts {
		change, owner := b.changes[workload.Identify(cut.Restarted.In.Root)], workload.OwnerOf(cut.Restarted.In.Root)
		if change == nil {
			continue
		}
		if changes[owner] == nil {
			owners, changes[owner] = append(owners, owner), change
		}
		if cut.Rule != objects.OtherClient.Rule() || cut.Client == owner {
			peers[owner] = append(peers[owner], cut.Connection)
		} else {
			clients[owner] = append(clients[owner], cut.Connection)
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

// cuts returns the connections that the mode changes cut, or may cut.
func (b *blockedSearch) cuts(ctx context.Context) ([]graph.Change, error) {
	// One pod of each group stands apart, so that a workload can be in two modes at once.
	first := map[string]verdict.Object{}
	loaded, err := b.cluster.load(ctx, b.settings, func(pod *document.Node) string {
		name, variant := workload.Identify(pod), system.MeshVariant(pod)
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
	var restarted system.Change
	for _, pod := range loaded.Objects {
		if change := b.changes[workload.Identify(pod.Root)]; change != nil {
			next := migration.Replace(ctx, pod.Root, change.template, change.to, loaded.Pipeline.State())
			restarted.Restart = append(restarted.Restart, pipeline.Request{Root: next, Replicas: workload.Replicas(next)})
		}
	}
	return system.Compare(loaded, loaded.Derive(ctx, restarted)).Connections(ctx)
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
