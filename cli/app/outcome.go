package app

import (
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Tally is what the exit code of a run depends on.
type Tally struct {
	App *App
	// Failed asks for exit code 1.
	Failed bool
	// Unusable asks for exit code 2, which goes before 1.
	Unusable bool
	// foreign are the files of directories that are no manifests, and charts those whose templates
	// are none before Helm has rendered them.
	foreign, charts []string
	// Hints says that a person reads the report, who is told which objects may want an annotation.
	Hints bool
	// clients are the objects that seem to dial Kafka.
	clients []overlooked
}

// overlooked is an object that is not recognised, with what it may be.
type overlooked struct {
	object verdict.Object
	*workload.Overlooked
}

// Take counts what came of an input, and says what is odd about it.
func (t *Tally) Take(result *ReviewedInput) {
	for _, doubt := range result.doubts {
		t.App.Warn(doubt)
	}
	if result.foreign {
		t.foreign = append(t.foreign, result.Input.Name)
	}
	if result.chart != "" && !slices.Contains(t.charts, result.chart) {
		t.charts = append(t.charts, result.chart)
	}
	for _, one := range result.overlooked {
		switch {
		case !t.Hints:
		case one.Role == catalogue.Client:
			t.clients = append(t.clients, one)
		default:
			t.App.Warn(fmt.Errorf("%s is left alone, but %s starts Kafka or ZooKeeper: annotate its pods with %s: %s", one.object, one.By, workload.RoleAnnotation, one.Role))
		}
	}
	t.Count(result.problems)
}

// Count writes problems to standard error.
func (t *Tally) Count(problems []error) {
	for _, problem := range problems {
		t.Unusable = true
		t.App.Complain(problem)
	}
}

// Exit says what is left to say, and how the program ends.
func (t *Tally) Exit() error {
	if others := len(t.foreign) - 1; others == 0 {
		t.App.Warn(fmt.Errorf("%s is no manifest, and was left out", t.foreign[0]))
	} else if others > 0 {
		t.App.Warn(fmt.Errorf("%s and %s are no manifests, and were left out", t.foreign[0], report.Count(others, "other file")))
	}
	if len(t.clients) > 0 {
		first, others := t.clients[0], ""
		if more := len(t.clients) - 1; more > 0 {
			others = ", as " + report.Count(more, "other object") + " may"
		}
		t.App.Warn(fmt.Errorf("%s is left alone, but may be a client of Kafka by its variable %s%s: annotate the pods of clients with %s: %s, and they start after istio-proxy",
			first.object, first.By, others, workload.RoleAnnotation, catalogue.Client))
	}
	for _, chart := range t.charts {
		t.App.Warn(fmt.Errorf("%s is a chart, and its templates were left out: give what helm template %[1]s writes", chart))
	}
	switch {
	case t.Unusable:
		return Exit(ExitUnusable, nil)
	case t.Failed:
		return Exit(ExitFindings, nil)
	default:
		return nil
	}
}
