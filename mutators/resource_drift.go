package mutators

import (
	"context"
	"fmt"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/drift"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

const (
	driftProbes   verdict.Code = "sluice/probes-kept"
	driftMetrics  verdict.Code = "sluice/scrape-annotations-kept"
	driftDeclined verdict.Code = "sluice/istio-patch-requested"
)

// resourceDrift turns off those patches of Istio's injector that make an operator replace its pods
// forever. It has no pod mutator, because each annotation has a cost that the user must see.
type resourceDrift struct {
	part      *resourcePart
	conflicts []drift.Predicted
}

func (resourceDrift) Name() string { return "operator-drift" }

// keepCompared runs resourceDrift if the part's pods may get a sidecar.
func (p *resourcePart) keepCompared(ctx context.Context, review *Review) {
	conflicts := drift.OfResource(ctx, p.root, p.Node, review.Surroundings)
	if len(conflicts) > 0 && review.Workload.InMesh(ctx, review.Surroundings).Answer != mesh.No {
		review.mode(ctx, ModeAnnotation).run(ctx, review, resourceDrift{p, conflicts})
	}
}

func (d resourceDrift) Mutate(_ context.Context, review *Review) {
	operator := d.part.resource.Operator
	for _, conflict := range d.conflicts {
		key, annotations := string(conflict.Patch), conflict.Config.Get(drift.AnnotationsField)
		if conflict.Patch.Applies(false, annotations) {
			review.skip(driftDeclined, annotations.Get(key), fmt.Sprintf(
				`kept %s, although Istio then overwrites %s and %s keeps replacing the pods; set it to "false"`, key, conflict.Field, operator))
			continue
		}
		reason, cost := driftProbes, "a tcpSocket probe now passes before its port is open"
		if conflict.Patch == drift.Metrics {
			reason, cost = driftMetrics, "Prometheus now scrapes the pods' own port, through the sidecar"
		}
		review.change(reason, conflict.At, conflict.Config.PathBelow(d.part.root, drift.AnnotationsField, key),
			fmt.Sprintf("Istio no longer overwrites %s, which makes %s keep replacing the pods; %s", conflict.Field, operator, cost),
			func(*document.Editor) {
				d.part.setBelow(conflict.Config, []string{drift.AnnotationsField}, key, document.NewString("false"))
			})
	}
}
