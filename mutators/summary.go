package mutators

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

// SummaryAnnotation lists the comma-separated reason codes of a reviewed pod's changes and skips. A
// pod without it was created while the webhook was unavailable.
const SummaryAnnotation = annotationPrefix + "summary"

// nativeCodes replace changes that were made before Istio chose a native sidecar, on which they have no effect.
var nativeCodes = map[string]verdict.Code{HoldApplication{}.Name(): verdict.HoldNative, ShutdownOrder{}.Name(): verdict.ShutdownNative}

// Summarise sets IdentityAnnotation and, in enforce mode, SummaryAnnotation. A later pass over the
// same pod adds only its changes, because its skips would just restate the first pass's work. The
// mesh identity outcome is reevaluated on every pass. recognized is false for a pod that runs
// neither Kafka nor ZooKeeper.
func Summarise(ctx context.Context, review *Review, recognized bool) {
	recordIdentityOutcome(ctx, review)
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
			continue // not one of Sluice's codes
		}
		first = false
		if native, ok := nativeCodes[reason.Code.Subject()]; ok && reason.Outcome == verdict.OutcomeChange && nativeSidecar(review) != nil {
			codes = append(codes, native)
			continue
		}
		if review.withoutIdentity == nil || reason.Outcome != verdict.OutcomeSkip || !isPrincipalBuilderCode(reason.Code) || slices.Contains(review.withoutIdentity, reason.Code) {
			codes = append(codes, reason.Code)
		}
	}
	for i := range review.Changes {
		if !review.Changes[i].Shadow {
			codes = append(codes, review.Changes[i].Reason)
		}
	}
	for i := range review.Skips {
		if code := review.Skips[i].Reason; first || isPrincipalBuilderCode(code) && code != verdict.PrincipalAlready {
			codes = append(codes, code)
		}
	}
	if first && !recognized {
		codes = append(codes, verdict.NotRecognised)
	}
	if summary := joinCodes(codes); summary != before {
		review.editor.SetAnnotation(review.pod(), SummaryAnnotation, summary)
	}
}

func isPrincipalBuilderCode(code verdict.Code) bool {
	return strings.HasPrefix(string(code), PrincipalBuilder{}.Name()+"/")
}
