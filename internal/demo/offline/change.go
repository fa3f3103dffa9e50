package offline

import (
	"context"
	_ "embed"
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/internal/webhook/changes"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

//go:embed change.yaml
var changeFile []byte

// reviewChange gives the reviewer's answer to a policy, with files in place of the cluster.
func reviewChange(ctx context.Context, out *strings.Builder) error {
	used, err := settings.Parse(settingsFile, "settings.yaml", pipeline.Names())
	if err != nil {
		return err
	}
	var docs []*document.Document
	for _, text := range [][]byte{clusterFile, podsFile, changeFile} {
		for doc, err := range document.Read(document.NewFile("demo.yaml", text)) {
			if err != nil {
				return err
			}
			docs = append(docs, doc)
		}
	}
	state, policy := surroundings.NewFiles(used.Mesh.RootNamespace, ""), docs[len(docs)-1].Root
	source := system.Source{Pipeline: pipeline.New(used, state), Extent: graph.Whole}
	for _, doc := range docs[:len(docs)-1] {
		if err := state.Add(doc); err != nil {
			return err
		}
		source.Objects = append(source.Objects, pipeline.Request{Root: doc.Root, Document: doc})
	}
	fmt.Fprintf(out, "\nAuthorizationPolicy %s: reviewed, with a warning\n", workload.Identify(policy).Name)
	for _, message := range changes.Review(ctx, system.Load(source), &changes.Request{Object: policy, DryRun: true}).Messages {
		if len(message.Rules) > 0 {
			fmt.Fprintf(out, "  %s [%s]\n", message.Text, strings.Join(message.Rules, ", "))
		}
	}
	return nil
}
