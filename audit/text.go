package audit

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/verdict"
)

// WriteText writes a report for people. Issues follow the tables, errors first.
func (r *Report) WriteText(to io.Writer, style report.Style) error {
	var out strings.Builder
	fmt.Fprintf(&out, "%s %s, %s\n", style.Heading("Cluster"), r.Cluster, r.Date())
	for _, mesh := range r.Meshes {
		fmt.Fprintf(&out, "Istio %s, revision %s\n", mesh.Version, mesh.Revision)
	}
	if len(r.Meshes) == 0 {
		out.WriteString("No control plane of Istio was found.\n")
	}
	r.writeTables(&out, style)
	r.writeIdentity(&out, style)
	r.writeZones(&out, style)
	r.writeConnections(&out, style)
	for i := range r.Issues {
		r.Issues[i].write(&out, style)
	}
	fmt.Fprintf(&out, "\n%s\n", style.Heading(r.Sentence()))
	_, err := io.WriteString(to, out.String())
	return err
}

// Date is when the cluster was looked at, for people.
func (r *Report) Date() string { return r.Time.Format("2 January 2006, 15:04 MST") }

func (i *Issue) write(out *strings.Builder, style report.Style) {
	fmt.Fprintf(out, "\n%s: %s %s\n", paint(style, i.Severity), style.Heading(i.Title), style.Faint("["+string(i.Code)+"]"))
	for _, said := range i.Said() {
		fmt.Fprintf(out, "  %s\n", said.Message)
		var where []string
		for _, place := range said.Places {
			if place.Workload != "" {
				where = append(where, place.Workload+place.Count())
			}
		}
		if len(where) > 0 {
			fmt.Fprintf(out, "    %s\n", indented(strings.Join(where, ", "), style, "    "))
		}
	}
	if i.Fix != "" {
		fmt.Fprintf(out, "  %s\n  %s\n", indented("fix: "+i.Fix, style, "  "), style.Faint(i.Page))
	}
}

// indented fills a text, whose later lines begin with an indentation.
func indented(text string, style report.Style, indentation string) string {
	return strings.ReplaceAll(report.Fill(text, style.PageWidth()-len(indentation)), "\n", "\n"+indentation)
}

// Count says how many pods of a workload a place has, or which one.
func (p *Place) Count() string {
	switch {
	case len(p.Pods) == 0:
		return ""
	case len(p.Pods) != 1:
		return " (" + many(len(p.Pods), "pod") + ")"
	case strings.HasSuffix(p.Workload, "/"+p.Pods[0]):
		return ""
	default:
		return " (" + p.Pods[0] + ")"
	}
}

func (r *Report) writeTables(out *strings.Builder, style report.Style) {
	if len(r.Namespaces) > 0 {
		fmt.Fprintf(out, "\n%s\n", style.Heading("Namespaces"))
		table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
		for _, namespace := range r.Namespaces {
			fmt.Fprintf(table, "  %s\tmesh: %s\tSluice: %s\tpods: %d\n", namespace.Name, namespace.Mesh, namespace.Mode, namespace.Pods)
		}
		_ = table.Flush() // a strings.Builder takes everything
	}
	if len(r.Webhooks) > 0 {
		fmt.Fprintf(out, "\n%s\n", style.Heading("Webhooks that see these pods, in their order"))
		table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
		for _, webhook := range r.Webhooks {
			fmt.Fprintf(table, "  %s\t%s\t%s\t%ds\t%s\n", webhook.Kind, webhook.Configuration, webhook.Name, webhook.TimeoutSeconds, webhook.FailurePolicy)
		}
		_ = table.Flush()
	}
}

func paint(style report.Style, severity verdict.Severity) string {
	switch severity {
	case verdict.Error:
		return style.Bad(string(severity))
	case verdict.Warning:
		return style.Doubt(string(severity))
	default:
		return string(severity)
	}
}

// Counts counts the issues by severity, each once for a workload.
func (r *Report) Counts() map[verdict.Severity]int {
	counts := map[verdict.Severity]int{}
	for i := range r.Issues {
		counts[r.Issues[i].Severity] += len(r.Issues[i].Places)
	}
	return counts
}

// Sentence sums a report up.
func (r *Report) Sentence() string {
	counts := r.Counts()
	return fmt.Sprintf("%s with Kafka or ZooKeeper in %s: %s, %s, %s", many(len(r.Pods), "pod"), many(len(r.Namespaces), "namespace"),
		many(counts[verdict.Error], "error"), many(counts[verdict.Warning], "warning"), many(counts[verdict.Info], "info"))
}

func many(count int, what string) string {
	if count != 1 {
		what += "s"
	}
	return fmt.Sprintf("%d %s", count, what)
}
