package webhook

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/verdict"
)

// Size limits for admission warnings. The API server sends warnings as HTTP headers, and truncates
// each to 256 bytes once all warnings of a request, from any webhook, exceed 4 KiB
// (k8s.io/apiserver/pkg/endpoints/filters/warning.go). Staying below both limits avoids that.
const (
	maxWarning  = 255
	maxWarnings = 4000
)

// overflowReserve is the space reserved for the final warning that counts the omitted ones.
const overflowReserve = 80

// warnings collects admission warnings within the size limits.
type warnings struct {
	list  []string
	bytes int
	more  int
}

// add appends a warning of the form "sluice CODE: message (path)". If it is too long, the message
// is truncated, so that the code and path remain.
func (w *warnings) add(code, message, path string) {
	text := "sluice " + code + ": " + message
	place := ""
	if path != "" {
		place = " (" + path + ")"
	}
	if len(text)+len(place) > maxWarning {
		text = strs.Truncate(text, max(maxWarning-len(place), maxWarning/2))
	}
	w.addText(strs.Truncate(stripControl(text+place), maxWarning))
}

func (w *warnings) addText(text string) {
	if w.more > 0 || w.bytes+len(text) > maxWarnings-overflowReserve {
		w.more++
		return
	}
	w.list = append(w.list, text)
	w.bytes += len(text)
}

// all returns the warnings, followed by a count of those that did not fit.
func (w *warnings) all() []string {
	if w.more == 0 {
		return w.list
	}
	return append(w.list, fmt.Sprintf("sluice: %d more omitted; run sluice check on the manifest to see them all", w.more))
}

// addShadowed adds a warning for each change that shadow mode did not apply.
func (w *warnings) addShadowed(changes []verdict.Change) {
	for i := range changes {
		if change := &changes[i]; change.Shadow {
			w.add(string(change.Reason), "not applied in shadow mode: "+change.Message, change.Path)
		}
	}
}

// addFindings adds the findings whose action is warn; denialMessage handles those that deny. Each
// warning names its object, because kubectl deduplicates identical warnings.
func (w *warnings) addFindings(findings []verdict.Finding) {
	for i := range findings {
		if finding := &findings[i]; finding.Action == verdict.ActionWarn {
			w.add(finding.Rule, finding.Message, finding.Object.String()+", "+finding.Where())
		}
	}
}

// addFailures adds a warning for each rule that failed to evaluate.
func (w *warnings) addFailures(skips []verdict.Skip) {
	for i := range skips {
		if skips[i].Reason == verdict.RuleFailed {
			w.add(string(skips[i].Reason), skips[i].Message, "")
		}
	}
}

// addUnmetRequests adds a warning for each change that was explicitly requested but skipped.
func (w *warnings) addUnmetRequests(skips []verdict.Skip) {
	for i := range skips {
		if skips[i].Reason.Disagrees() {
			w.add(string(skips[i].Reason), skips[i].Message, "")
		}
	}
}

// maxDenial limits a denial message, in bytes, so that it fits on a terminal screen.
const maxDenial = 4000

// denialMessage lists the findings that deny an object, one per line. It returns "" if there are
// none.
func denialMessage(object verdict.Object, findings []verdict.Finding) string {
	var why strings.Builder
	more := 0
	for i := range findings {
		finding := &findings[i]
		if finding.Action != verdict.ActionDeny {
			continue
		}
		line := "\n  " + stripControl(finding.Rule+": "+finding.Message+" ("+findingLocation(object, finding)+")")
		if why.Len()+len(line) > maxDenial {
			more++
			continue
		}
		why.WriteString(line)
	}
	if why.Len() == 0 {
		return ""
	}
	if more > 0 {
		fmt.Fprintf(&why, "\n  and %d more", more)
	}
	return "denied by rules:" + why.String() + "\nRun sluice explain RULE to see how to fix a finding."
}

// findingLocation returns a finding's location, prefixed with its object if that is not the one
// under review.
func findingLocation(object verdict.Object, finding *verdict.Finding) string {
	if finding.Object == object {
		return finding.Where()
	}
	return finding.Object.String() + ", " + finding.Where()
}

// stripControl replaces control characters with spaces, because the API server drops warnings that
// contain them.
func stripControl(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text)
}
