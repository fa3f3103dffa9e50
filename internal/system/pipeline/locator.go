package pipeline

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/verdict"
)

// locator converts the results of mutators and rules, which refer to nodes, into verdicts with an
// object name and a file location.
type locator struct {
	object   verdict.Object
	document *document.Document
}

func (w locator) location(place script.Place) verdict.Location { return locate(place, w.document) }

func locate(place script.Place, doc *document.Document) verdict.Location {
	at := place.Position(doc)
	return verdict.Location{File: at.File, Line: at.Line, Column: at.Column, Within: place.Within()}
}

func (w locator) changes(changes []mutators.Change) []verdict.Change {
	located := make([]verdict.Change, len(changes))
	for i, change := range changes {
		located[i] = verdict.Change{
			Reason: change.Reason, Message: change.Message, Location: w.location(script.At(change.Near)),
			Object: w.object, Path: change.Path, Shadow: change.Shadow,
		}
	}
	return located
}

func (w locator) skips(skips []mutators.Skip) []verdict.Skip {
	located := make([]verdict.Skip, len(skips))
	for i, skip := range skips {
		located[i] = verdict.Skip{Reason: skip.Reason, Message: skip.Message, Location: w.location(skip.Near), Object: w.object}
	}
	return located
}

// failed returns the skip for an object whose rules could not be evaluated.
func (w locator) failed(cause error, root *document.Node) verdict.Skip {
	return verdict.Skip{
		Reason: verdict.RuleFailed, Message: strings.ReplaceAll(cause.Error(), "\n", "; "), Location: w.location(script.At(root)), Object: w.object,
	}
}

func (w locator) findings(findings []policies.Finding) []verdict.Finding {
	located := make([]verdict.Finding, len(findings))
	for i := range findings {
		finding := &findings[i]
		located[i] = verdict.Finding{
			Rule: finding.Rule, Severity: finding.Severity, Message: finding.Message, Advice: finding.Advice,
			Location: locate(finding.Place, cmp.Or(finding.In.Document, w.document)),
			Object:   finding.Object, Path: finding.Path, Fingerprint: fingerprint(finding), About: finding.About,
		}
	}
	return located
}

// fix converts a repair into file edits. It returns nil for an object from a cluster.
func (w locator) fix(repair *policies.Repair) *verdict.Fix {
	if repair == nil {
		return nil
	}
	doc := repair.In(w.document)
	if doc == nil {
		return nil
	}
	fix := &verdict.Fix{File: doc.File.Name, Creates: repair.Creates()}
	edits, err := repair.Edits(doc)
	if err != nil {
		fix.Refused = err.Error()
	}
	for _, edit := range edits {
		start, end := doc.File.Position(edit.Start), doc.File.Position(edit.End)
		fix.Edits = append(fix.Edits, verdict.Edit{Line: start.Line, Column: start.Column, EndLine: end.Line, EndColumn: end.Column, Text: edit.Text})
	}
	return fix
}

// fingerprint hashes a finding's rule, object and field. It uses names and keys rather than line
// numbers, so it survives unrelated edits. Code scanning tracks alerts by it, so it must not change.
func fingerprint(f *policies.Finding) string {
	within := ""
	if f.Place.Text != nil {
		within = f.Place.Text.String()
	}
	text := make([]byte, 0, 256)
	for _, part := range [...]string{f.Rule, f.Object.APIVersion, f.Object.Kind, f.Object.Namespace, f.Object.Name, f.Named, within} {
		text = append(append(text, part...), 0) // NUL occurs in no part
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:fingerprintSize])
}

// fingerprintSize is the size of a fingerprint in bytes.
const fingerprintSize = 16
