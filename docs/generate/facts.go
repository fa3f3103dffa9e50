package main

import (
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/policies"
)

// addFacts writes the page that lists the facts available to rules.
func (p pages) addFacts() {
	page := newPage("Facts")
	page.paragraph("A rule receives one subject as `input`: an object with exactly the fields in that subject's table. Every field\n" +
		"is always present; a missing value is `\"\"`, `false` or `0`. Start a rule with an equality such as `input.hold == false`,\n" +
		"so that Sluice can skip it for subjects that cannot match.")
	page.paragraph("Facts marked with † are also available for an operator's resource, such as a Strimzi Kafka. Rules that use only\n" +
		"these facts check the resource too; the others run only on its pods.")
	for _, class := range policies.Classes() {
		page.heading(2, codes(class.Subjects))
		page.paragraph("The subject is " + class.Meaning + ".")
		page.table("fact", "type", "values", "meaning")
		for _, fact := range class.Definitions() {
			values := strs.Of(fact.Values, func(value string) string { return code(strconv.Quote(value)) })
			name := code(fact.Name)
			if class.ToldByResources(fact.Name) {
				name += " †"
			}
			page.row(name, string(fact.Kind), strings.Join(values, ", "), fact.Meaning)
		}
	}
	p["facts.md"] = page.Bytes()
}
