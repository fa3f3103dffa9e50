package main

import (
	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/report"
)

// addDistributions writes the page that lists the catalogue.
func (p pages) addDistributions() {
	page := newPage("Distributions")
	page.paragraph("Sluice recognizes these images, charts and operators; `sluice catalogue` prints the same list. Each is an entry in\n" +
		"[catalogue/distributions](../catalogue/distributions/README.md), which explains how to add one. Recognition uses both\n" +
		"the image and the command line, because a server's image can also run a client.")
	for _, d := range catalogue.BuiltIn().Distributions() {
		page.heading(2, d.Title)
		page.separate()
		page.item("Entry: [%s](../catalogue/distributions/%s.yaml), for %s. See <%s>.", d.Name, d.Name, d.Product, d.Reference)
		for _, sentence := range report.DescribeDistribution(d) {
			page.item("%s.", sentence)
		}
	}
	p["distributions.md"] = page.Bytes()
}
