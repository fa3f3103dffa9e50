package pipeline

import (
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/meshid/nodeidentity"
	"github.com/sluice-dev/sluice/internal/rules/featurefacts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// predictAdmission implements featurefacts.Checker.Admit.
func (p *Pipeline) predictAdmission(ctx context.Context, root *document.Node, namespace string) featurefacts.Admitted {
	request := Request{Root: root.Copy(), Namespace: namespace, SkipRules: true, Predict: true}
	result, err := p.Review(ctx, request)
	w := p.catalogue.Recognise(ctx, request.Root, namespace, p.surroundings)
	if err != nil || w == nil {
		return featurefacts.Admitted{}
	}
	admitted := featurefacts.Admitted{Workload: w, Skips: result.Verdict.Skips, RequestsIdentity: mesh.No}
	pinned, current := nodeidentity.ImageVersion(mutators.PluginImage(w.Pod)), nodeidentity.ImageVersion(p.settings.Identity.Image)
	if current != "" && pinned != current {
		admitted.PinnedPlugin = pinned
	}
	_, known := p.surroundings.Namespace(ctx, w.Object.Namespace)
	if mutators.NewReview(w, nil, &p.settings, p.surroundings, w.Object.Namespace).IdentityRequest(ctx).Enforced {
		admitted.RequestsIdentity = mesh.Yes
	} else if known == surroundings.Unknown && w.Pod.At("metadata", "annotations", mutators.PrincipalBuilderAnnotation) == nil {
		admitted.RequestsIdentity = mesh.Unknown
	}
	return admitted
}

// requestedFeatures returns the plugin features that are requested for an object's brokers. w is nil for
// an object that runs no process. It must see the object before the mutators do.
func (p *Pipeline) requestedFeatures(ctx context.Context, request *Request, w *workload.Workload) []facts.Instance {
	switch {
	case request.SkipRules:
		return nil
	case w == nil:
		return p.features.Resource(ctx, request.Root, request.Namespace)
	default:
		return p.features.Workload(ctx, w, featurefacts.IsRunning(w) || w.Pod == w.Root && request.SkipMutators && request.Document == nil)
	}
}

// PartitionACLs reports whether the brokers that an object runs or describes have partition ACLs on,
// and otherwise why not. Like Doors, it looks at pods after admission unless SkipMutators is set.
func (p *Pipeline) PartitionACLs(ctx context.Context, request Request) (answer mesh.Answer, why string) {
	return p.features.PartitionACLs(ctx, request.Root, request.Namespace, request.SkipMutators || p.unpatched)
}
