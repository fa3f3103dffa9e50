package pods

import (
	"slices"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/drift"
)

// driftFacts describe the fields that an operator compares and Istio overwrites.
var driftFacts = []facts.Row{
	facts.Boolean("pod_compared",
		"whether an operator replaces the pod if a webhook changes a field that it set, such as a probe",
		(*process).podCompared, (*process).container),
	overwrittenFact("overwritten_probe", drift.Probes, "the first probe or hook"),
	overwrittenFact("overwritten_scrape", drift.Metrics, "the first prometheus.io annotation"),
}

func (p *process) podCompared() any {
	if p.described != nil {
		return drift.ComparesProbes(p.Distribution.Owner)
	}
	return drift.ComparesProbes(p.Owner)
}

func overwrittenFact(name string, patch drift.Patch, subject string) facts.Row {
	find := func(p *process) drift.Conflict {
		if at := slices.IndexFunc(p.conflicts, func(one drift.Conflict) bool { return one.Patch == patch }); at >= 0 {
			return p.conflicts[at]
		}
		return drift.Conflict{}
	}
	return facts.Text(name, nil, subject+" that an operator compares and Istio's injector overwrites; empty if there is none",
		func(p *process) any { return find(p).Field }, func(p *process) facts.Place { return p.orContainer(find(p).At) })
}
