package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

// comparison is the time for loading and checking many clients, and for comparing that system with one in
// which a policy has changed.
type comparison struct{ full, changed time.Duration }

// measureComparisons returns the medians for each shape.
func measureComparisons(ctx context.Context, e effort) (all []comparison, err error) {
	for _, s := range shapes {
		runs := make([]comparison, e.runs)
		for i := range runs {
			if runs[i], err = s.compare(ctx, manyClients); err != nil {
				return nil, fmt.Errorf("%s: %w", s.title, err)
			}
		}
		all = append(all, comparison{
			time.Duration(medianOf(runs, func(c comparison) float64 { return float64(c.full) })),
			time.Duration(medianOf(runs, func(c comparison) float64 { return float64(c.changed) })),
		})
	}
	return all, nil
}

// compare replaces the last client's principal in the last policy, which must cut off that client alone.
func (s shape) compare(ctx context.Context, clients int) (took comparison, err error) {
	text := s.manifests(clients)
	policy := strings.Replace(text[strings.LastIndex(text, "---\n"):], fmt.Sprintf("/sa/client-%d]", clients-1), "/sa/other]", 1)
	runtime.GC()
	start := time.Now()
	state := surroundings.NewFiles("istio-system", "")
	objects, err := readObjects(text, state)
	if err != nil {
		return took, err
	}
	before := system.Load(system.Source{Pipeline: pipeline.New(settings.Default(), state), Objects: objects, Extent: graph.Whole})
	before.Inventory(ctx)
	if _, err := before.Findings(ctx); err != nil {
		return took, err
	}
	took.full = time.Since(start)

	runtime.GC()
	start = time.Now()
	var change system.Change
	if change.Apply, err = readObjects(policy, surroundings.NewFiles("", "")); err != nil {
		return took, err
	}
	c := system.Compare(before, before.Derive(ctx, change))
	permissions := c.Permissions(ctx)
	effect, failed := c.Effect(ctx)
	took.changed = time.Since(start)
	connections, findings := effect.Connections, effect.Added
	if len(connections) != 1 || !connections[0].Breaks() || len(permissions) > 0 || !slices.ContainsFunc(findings, func(f system.Finding) bool { return f.Rule == "mesh/client-cut-off" }) {
		err = fmt.Errorf("the change has %d connections, %d permissions and %d findings, instead of one client that is cut off", len(connections), len(permissions), len(findings))
	}
	return took, errors.Join(failed, err)
}

func readObjects(text string, state *surroundings.Files) (all []pipeline.Request, err error) {
	for doc, err := range document.Read(document.NewFile("clients.yaml", []byte(text))) {
		if err == nil {
			err = state.Add(doc)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, pipeline.Request{Root: doc.Root, Document: doc})
	}
	return all, nil
}

// printComparisons writes the results and their goal.
func printComparisons(to io.Writer, all []comparison) error {
	table := tabwriter.NewWriter(to, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintf(table, "\n%-*s\tload and check\tcompare\t\n", titleWidth, "2,000 clients and one changed AuthorizationPolicy, ms")
	var share float64
	for i, one := range all {
		fmt.Fprintf(table, "%-*s\t%s\t%s\t\n", titleWidth, shapes[i].title, milliseconds(one.full), milliseconds(one.changed))
		share = max(share, ratio(one.changed, one.full))
	}
	if err := table.Flush(); err != nil {
		return err
	}
	return writeGoals(to, []goal{{"comparing takes at most a tenth of loading and checking", share, 0.1}})
}
