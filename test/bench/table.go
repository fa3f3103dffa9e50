package main

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"
)

// The benchmarks that the goals refer to.
const (
	mutateHandler     = "BenchmarkMutateHandler"
	validateHandler   = "BenchmarkValidateHandler"
	controllerRuntime = "BenchmarkControllerRuntime"
	istioInjector     = "BenchmarkInjector"
)

// admissionRows maps benchmark names to table rows.
var admissionRows = []struct{ benchmark, title string }{
	{"BenchmarkDecodeEncode", "baseline: decode and encode the review"},
	{"BenchmarkInject", "recognize and mutate only"},
	{"BenchmarkRules", "rules alone"},
	{mutateHandler, "sluice /mutate, bytes in, bytes out"},
	{validateHandler, "sluice /validate, bytes in, bytes out"},
	{controllerRuntime, "controller-runtime, no-op handler"},
	{istioInjector, "Istio's injector"},
}

// The names of the checks.
const (
	sluiceCheck      = "sluice check"
	fewChecked       = "sluice check of few files"
	kubeconformCheck = "kubeconform"
	conftestCheck    = "conftest"

	ordinaryCheck       = "sluice check of an ordinary repository"
	ordinaryKubeconform = "kubeconform of an ordinary repository"
)

// checkRows are the table rows, each with the kubeconform run to compare with.
var checkRows = []struct{ check, title, kubeconform string }{
	{sluiceCheck, "sluice check: mutators and rules", kubeconformCheck},
	{fewChecked, "the same, of the first quarter of the files", kubeconformCheck},
	{kubeconformCheck, "kubeconform: schemas", kubeconformCheck},
	{conftestCheck, "conftest: the same rules, over the same facts", kubeconformCheck},
	{ordinaryCheck, "sluice check, one file in ten is Kafka", ordinaryKubeconform},
	{ordinaryKubeconform, "kubeconform of the same files", ordinaryKubeconform},
}

// printTable writes the results and the goals. size is the binary's size in bytes.
func printTable(to io.Writer, a costs, c map[string]usage, size int64) error {
	table := tabwriter.NewWriter(to, 0, 0, 2, ' ', tabwriter.AlignRight)
	line := func(title string, cells ...string) {
		// The title is the only column that is aligned left.
		_, _ = fmt.Fprintf(table, "%-*s\t%s\t\n", titleWidth, title, strings.Join(cells, "\t"))
	}
	noop, istio := a[controllerRuntime], a[istioInjector]
	line("admission of one Kafka pod", "µs", "B", "allocs", "of no-op", "of Istio")
	for _, row := range admissionRows {
		took, ok := a[row.benchmark]
		if !ok {
			return fmt.Errorf("%s was not measured", row.benchmark)
		}
		line(row.title,
			fmt.Sprintf("%.1f", took.nanoseconds/1000), fmt.Sprintf("%.0f", took.bytes), fmt.Sprintf("%.0f", took.allocations),
			fmt.Sprintf("%.2f", took.nanoseconds/noop.nanoseconds), fmt.Sprintf("%.3f", took.nanoseconds/istio.nanoseconds))
	}
	_, _ = fmt.Fprintln(table)
	line(fmt.Sprintf("%d manifests in %d files", manifestObjects, manifestFiles), "CPU ms", "wall ms", "RSS MB", "CPU of kubeconform", "CPU of conftest")
	conftest := c[conftestCheck]
	for _, row := range checkRows {
		used, ofConftest := c[row.check], ""
		if row.kubeconform == kubeconformCheck { // conftest only has the facts of these files
			ofConftest = fmt.Sprintf("%.2f", ratio(used.CPU, conftest.CPU))
		}
		line(row.title,
			milliseconds(used.CPU), milliseconds(used.Wall), fmt.Sprintf("%.0f", float64(used.Memory)/1e6),
			fmt.Sprintf("%.2f", ratio(used.CPU, c[row.kubeconform].CPU)), ofConftest)
	}
	if err := table.Flush(); err != nil {
		return err
	}
	return printGoals(to, a, c, size)
}

// titleWidth is the width of the first column, in characters.
const titleWidth = 54

// printGoals writes the performance goals. Missing one is not an error, because the ratios depend
// on the machine.
func printGoals(to io.Writer, a costs, c map[string]usage, size int64) error {
	mutate, validate, noop, istio := a[mutateHandler], a[validateHandler], a[controllerRuntime], a[istioInjector]
	sluice, kubeconform, conftest := c[sluiceCheck], c[kubeconformCheck], c[conftestCheck]
	return writeGoals(to, []goal{
		{"/mutate is at most 1.15 times as slow as a no-op handler", mutate.nanoseconds / noop.nanoseconds, 1.15},
		{"/validate is at most 1.5 times as slow", validate.nanoseconds / noop.nanoseconds, 1.5},
		{"/mutate takes at most a tenth of the time of Istio's injector", mutate.nanoseconds / istio.nanoseconds, 0.1},
		{"/mutate makes at most a tenth of the allocations of Istio's injector", mutate.allocations / istio.allocations, 0.1},
		{"check takes at most 0.3 of the CPU of kubeconform when one file in ten is Kafka", ratio(c[ordinaryCheck].CPU, c[ordinaryKubeconform].CPU), 0.3},
		{"check takes a tenth of the CPU of conftest with the same rules and facts", ratio(sluice.CPU, conftest.CPU), 0.1},
		{"check takes no more memory than kubeconform", float64(sluice.Memory) / float64(kubeconform.Memory), 1},
		{"check takes at most a tenth more memory for all files than for a quarter of them", float64(sluice.Memory) / float64(c[fewChecked].Memory), 1.1},
		{"the binary is at most 45 MB", float64(size) / 1e6, 45},
	})
}

// goal is a measured value and its upper bound.
type goal struct {
	text      string
	got, most float64
}

func writeGoals(to io.Writer, goals []goal) error {
	for _, goal := range goals {
		answer := "met   "
		if goal.got > goal.most {
			answer = "missed"
		}
		if _, err := fmt.Fprintf(to, "goal %s  %s: %.3f\n", answer, goal.text, goal.got); err != nil {
			return err
		}
	}
	return nil
}

func milliseconds(d time.Duration) string { return fmt.Sprintf("%.0f", d.Seconds()*1000) }

func ratio(a, b time.Duration) float64 { return a.Seconds() / b.Seconds() }
