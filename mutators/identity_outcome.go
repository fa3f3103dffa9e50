package mutators

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

// PrincipalBuilderAnnotation sets the mode of the principal-builder mutator.
const PrincipalBuilderAnnotation = broker.RequestAnnotation

// PlugInNeededAnnotation marks operator-managed pods whose custom resource references the plugin,
// and which therefore cannot start without it. Requesting mesh identity does not by itself imply
// that.
const PlugInNeededAnnotation = annotationPrefix + "plug-in-needed"

// IdentityAnnotation records the outcome on a pod that requested mesh identity: "mesh" if the pod
// uses it, comma-separated reason codes if it was skipped, and "none" if no container can use it.
// Every webhook invocation overwrites it, regardless of other changes to the pod. An admission
// policy denies brokers that lack it, since the webhook has not seen them.
const IdentityAnnotation = annotationPrefix + "identity"

// noIdentity is the IdentityAnnotation value for a pod without a broker or controller.
const noIdentity = "none"

// recordIdentityOutcome sets IdentityAnnotation if principal-builder is enforced for the pod.
func recordIdentityOutcome(ctx context.Context, review *Review) {
	chosen, asked := WithMode{PrincipalBuilder{}}.mode(ctx, review)
	if !asked || chosen.mode != settings.Enforce {
		return
	}
	outcome, noSidecar := noIdentity, slices.IndexFunc(review.Skips, Skip.lacksSidecar)
	switch {
	case usesMeshIdentity(review.pod()):
		outcome = identity.LabelValue
	case len(review.withoutIdentity) > 0:
		outcome = joinCodes(review.withoutIdentity)
	case noSidecar >= 0:
		outcome = string(review.Skips[noSidecar].Reason)
	}
	if value, _ := review.annotation(IdentityAnnotation); value.Text() != outcome {
		review.editor.SetAnnotation(review.pod(), IdentityAnnotation, outcome)
	}
}

// usesMeshIdentity reports whether a pod has the label that enables mesh identity on at least one
// port.
func usesMeshIdentity(pod *document.Node) bool {
	return slices.ContainsFunc(pod.At("metadata", "labels").Entries(), func(label *document.Node) bool {
		return strings.HasPrefix(label.Key, identity.LabelPrefix) && label.Text() == identity.LabelValue
	})
}

// joinCodes joins codes with commas, dropping duplicates.
func joinCodes(codes []verdict.Code) string {
	var texts []string
	for _, code := range codes {
		if !slices.Contains(texts, string(code)) {
			texts = append(texts, string(code))
		}
	}
	return strings.Join(texts, ",")
}
