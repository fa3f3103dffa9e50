package mutators

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

// SummaryAnnotation is left on a pod that was reviewed: the codes of what was done and
// of what was left alone, separated by commas, and nothing else. Without it a pod was
// created while Sluice was away.
const SummaryAnnotation = annotationPrefix + "summary"

// nativeCodes replace changes that were made before Istio chose a native sidecar, on which they have no effect.
var nativeCodes = map[string]verdict.Code{HoldApplication{}.Name(): verdict.HoldNative, ShutdownOrder{}.Name(): verdict.ShutdownNative}

// Summarise leaves the SummaryAnnotation, where Sluice may change the pod at all, and the
// IdentityAnnotation. A later pass over the same pod only adds what it changed: what the first
// pass did is there already for the second one, and no news. Whether the pod can take the
// mesh's identity is decided anew each time. recognised is false for a pod that runs neither
// Kafka nor ZooKeeper.
func Summarise(ctx context.Context, review *Review, recognised bool) {
	sayIdentity(ctx, review)
	if review.mode(ctx, ModeAnnotation).mode != settings.Enforce {
		return
	}
	value, _ := review.annotation(SummaryAnnotation)
	before := value.Text()
	var codes []verdict.Code
	first := true
	for text := range strings.SplitSeq(before, ",") {
		reason, known := verdict.Lookup(verdict.Code(text))
		if !known {
			continue // it was not written by us
		}
		first = false
		if native, ok := nativeCodes[reason.Code.Subject()]; ok && reason.Outcome == verdict.OutcomeChange && nativeSidecar(review) != nil {
			codes = append(codes, native)
			continue
		}
		if review.withoutIdentity == nil || reason.Outcome != verdict.OutcomeSkip || !ofPrincipalBuilder(reason.Code) || slices.Contains(review.withoutIdentity, reason.Code) {
			codes = append(codes, reason.Code)
		}
	}
	for i := range review.Changes {
		if !review.Changes[i].Shadow {
			codes = append(codes, review.Changes[i].Reason)
		}
	}
	for i := range review.Skips {
		if code := review.Skips[i].Reason; first || ofPrincipalBuilder(code) && code != verdict.PrincipalAlready {
			codes = append(codes, code)
		}
	}
	if first && !recognised {
		codes = append(codes, verdict.NotRecognised)
	}
	if summary := joined(codes); summary != before {
		review.editor.SetAnnotation(review.pod(), SummaryAnnotation, summary)
	}
}

func ofPrincipalBuilder(code verdict.Code) bool {
	return strings.HasPrefix(string(code), PrincipalBuilder{}.Name()+"/")
}
