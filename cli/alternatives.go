package cli

import (
	"context"
	"errors"
	"path/filepath"
	"slices"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/verdict"
)

// deployments splits the inputs into sets that can be in a cluster together. That is one set, unless
// kustomizations overlap: then each is checked by itself, with all plain manifests.
func (c *checkOptions) deployments(ctx context.Context, arguments []string) ([][]*app.Input, error) {
	inputs := c.inputs(ctx, arguments)
	overlap := c.Overlap(ctx, inputs)
	if overlap == nil {
		return [][]*app.Input{inputs}, nil
	}
	if slices.ContainsFunc(inputs, func(in *app.Input) bool { return !in.IsRendered() && in.ReadsOnce() }) {
		return nil, errors.Join(overlap, errors.New("they cannot be checked in turn, because a pipe can be read only once"))
	}
	var all [][]*app.Input
	for _, in := range inputs {
		if in.IsRendered() {
			all = append(all, append(slices.DeleteFunc(c.inputs(ctx, arguments), (*app.Input).IsRendered), in))
		}
	}
	return all, nil
}

// repeatedFindings holds the findings in plain manifests, which are checked once for each deployment.
type repeatedFindings map[verdict.Finding]bool

// deduplicate removes those that an earlier deployment had.
func (r repeatedFindings) deduplicate(result *app.ReviewedInput, first bool) {
	for i := range result.Report.Objects {
		own := &result.Report.Objects[i].Verdict
		own.Findings = slices.DeleteFunc(own.Findings, func(finding verdict.Finding) bool {
			finding.Fix = nil // the pointer differs between equal findings
			known := r[finding]
			r[finding] = true
			return known && !first
		})
	}
}

// nameOverlay adds the kustomization to its findings, whose lines may be in a base that others share.
func nameOverlay(result *app.ReviewedInput) {
	for i := range result.Report.Objects {
		for j := range result.Report.Objects[i].Verdict.Findings {
			at := &result.Report.Objects[i].Verdict.Findings[j].Location
			if at.Within != "" {
				at.Within += ", "
			}
			at.Within += "rendered by " + filepath.Dir(result.Input.Name)
		}
	}
}
