package report

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/verdict"
)

func TestNamesCannotForgeLinesOrControlTheTerminal(t *testing.T) {
	const name = "x\nforged\r\x1b[2J\u009b"
	object, at := verdict.Object{Kind: "Pod", Name: name}, verdict.Location{File: name + ".yaml", Line: 1, Column: 1}
	files := []File{{Name: name, Objects: []Object{{Object: object, Recognised: true, Verdict: verdict.Verdict{
		Changes: []verdict.Change{{Reason: verdict.HoldSet, Message: name, Location: at}},
		Skips:   []verdict.Skip{{Reason: verdict.NotInMesh, Message: name, Location: at}},
		Findings: []verdict.Finding{{
			Rule: "mesh/y", Severity: verdict.Error, Message: name, Advice: "rename \x1b[2J", NotDenied: name, Location: at, Object: object, Path: name,
			Fix: &verdict.Fix{Refused: name},
		}},
	}}}}}
	var out strings.Builder
	for format, writer := range map[string]Writer{
		"findings": NewFindings(&out, NewStyle(false), rules), "changes": NewChanges(&out, NewStyle(false)), "GitHub": NewGitHub(&out, rules),
	} {
		out.Reset()
		write(t, writer, files)
		if text := out.String(); !strings.Contains(text, "forged") || strings.Contains(text, "\nforged") || strings.ContainsAny(text, "\r\x1b\u009b") {
			t.Errorf("%s: %q", format, text)
		}
	}
}
