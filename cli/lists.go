package cli

import (
	"io"

	"gomodules.xyz/jsonpatch/v2"

	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/verdict"
)

// listOutput writes all objects as the items of one List.
type listOutput struct{ items app.Array }

func newListOutput(to io.Writer) *listOutput {
	return &listOutput{app.Array{To: to, Opening: `{"apiVersion":"v1","kind":"List","items":[`, Closing: "]}\n"}}
}

func (l *listOutput) write(result *app.ReviewedInput) error {
	for _, object := range result.Objects {
		if err := l.items.Add(object.Root); err != nil {
			return err
		}
	}
	return nil
}

func (l *listOutput) End() error { return l.items.End() }

// patchOutput writes the JSON patch of every changed object.
type patchOutput struct{ items app.Array }

func newPatchOutput(to io.Writer) *patchOutput {
	return &patchOutput{app.Array{To: to, Opening: "[", Closing: "]\n"}}
}

// patch is one item of the output.
type patch struct {
	File   string                `json:"file"`
	Object verdict.Object        `json:"object"`
	Patch  []jsonpatch.Operation `json:"patch"`
}

func (p *patchOutput) write(result *app.ReviewedInput) error {
	for _, object := range result.Objects {
		if len(object.Operations) == 0 {
			continue
		}
		if err := p.items.Add(patch{result.Report.Name, object.Name, object.Operations}); err != nil {
			return err
		}
	}
	return nil
}

func (p *patchOutput) End() error { return p.items.End() }
