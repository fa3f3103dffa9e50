package pods

import (
	"cmp"
	"strings"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/broker"
)

// startupFacts describe why Kafka would reject a node's config.
var startupFacts = []facts.Row{
	facts.Text("rejected_property", nil,
		"the first property for which Kafka exits at startup, among listeners, roles, voters and the node ID; empty if there is none",
		func(p *process) any { return p.startupProblem().Property }, (*process).startupProblemPlace),
	facts.Boolean("lacks_node_id",
		"whether the only such problem is that a KRaft node has no ID, which another webhook may add",
		func(p *process) any { return p.startupProblem().Uncertain }, (*process).startupProblemPlace),
	facts.Text("rejection", nil,
		"why Kafka rejects it, and the remedy after a semicolon; empty if it does not",
		func(p *process) any {
			return strings.TrimPrefix(p.startupProblem().Message+"; "+p.startupProblem().Fix, "; ")
		}, (*process).startupProblemPlace),
}

// startupProblem returns the zero Problem if there is none.
func (p *process) startupProblem() *broker.Problem {
	if p.cache.startupProblem == nil {
		p.cache.startupProblem = cmp.Or(broker.StartupProblem(p.Workload, p.brokerConfig(), p.recognize), &broker.Problem{})
	}
	return p.cache.startupProblem
}

func (p *process) startupProblemPlace() facts.Place {
	if property := p.startupProblem().Property; property != "" {
		return p.settingPlace(property)
	}
	return p.container()
}
