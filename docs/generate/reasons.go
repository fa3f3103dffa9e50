package main

import (
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/verdict"
)

// addReasons writes one page for each reason code and an index.
func (p pages) addReasons() {
	index := newPage("Reason codes")
	index.paragraph("Every change that Sluice makes, and every change that it skips, has a reason code.\n" +
		"`sluice explain CODE` prints the same text.")
	index.paragraph("A mutator's codes start with its name. Each mutator applies to pods in these mesh modes:")
	index.table("mutator", "mesh modes")
	for _, scope := range mutators.Scopes() {
		index.row("`"+scope.Mutator+"`", mesh.JoinModes(scope.Modes))
	}
	index.paragraph("All codes:")
	index.table("code", "outcome", "meaning")
	for _, reason := range verdict.Reasons() {
		code := string(reason.Code)
		file := code + ".md"
		index.row("["+code+"]("+file+")", string(reason.Outcome), reason.Title)

		page := newPage(code)
		page.paragraph("**" + reason.Title + ".** Outcome: " + string(reason.Outcome) + ".")
		if modes := mutators.MeshModes(reason.Code.Subject()); modes != nil {
			page.paragraph("Mesh modes of `" + reason.Code.Subject() + "`: " + mesh.JoinModes(modes) + ".")
		}
		page.heading(2, "Why")
		page.paragraph(reason.Why)
		page.heading(2, "What to do")
		page.paragraph(reason.Do)
		p["reasons/"+file] = page.Bytes()
	}
	p["reasons/README.md"] = index.Bytes()
}
