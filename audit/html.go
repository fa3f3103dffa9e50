package audit

import (
	"cmp"
	_ "embed"
	"io"
	"slices"
	"strings"
	"sync"

	template "github.com/DataDog/datadog-agent/pkg/template/html"

	"github.com/sluice-dev/sluice/verdict"
)

//go:embed page.html
var page string

// pageTemplate is parsed when it is needed, which is seldom. Its engine calls functions, and no
// methods.
var pageTemplate = sync.OnceValues(func() (*template.Template, error) {
	return template.New("page").Funcs(template.FuncMap{
		"count": (*Place).Count, "date": (*Report).Date, "first": GroupedMessage.First, "more": GroupedMessage.More,
		"noZones": (*Report).NoZones, "rows": (*Report).Rows, "said": (*Issue).Said,
		"sentence": (*Report).Sentence, "served": (*Report).Served, "spread": (*ZoneSpread).Sentence,
		"urgent": (*Issue).Urgent, "zonesUnknown": (*Report).ZonesUnknown,
		"identityRows": (*Report).identityRows, "spans": spans, "hostAndPort": hostAndPort,
	}).Parse(page)
})

// WriteHTML writes the reports of one or more clusters as one page that needs nothing else.
func WriteHTML(to io.Writer, reports ...*Report) error {
	parsed, err := pageTemplate()
	if err != nil {
		return err
	}
	return parsed.Execute(to, reports)
}

// span is a part of a text. Code marks one that was between backticks.
type span struct {
	Text string
	Code bool
}

// spans splits a text at pairs of backticks, and leaves escaping to the template.
func spans(text string) (all []span) {
	parts := strings.Split(text, "`")
	if len(parts)%2 == 0 {
		return []span{{Text: text}}
	}
	for i, part := range parts {
		all = append(all, span{part, i%2 == 1})
	}
	return all
}

// hostAndPort splits an address before its last colon, so that a line does not break within the port.
func hostAndPort(address string) []string {
	if colon := strings.LastIndexByte(address, ':'); colon >= 0 && len(address[colon:]) <= len(":65535") {
		return []string{address[:colon], address[colon:]}
	}
	return []string{address, ""}
}

// shownPlaces is how many places of one message a page shows before a reader asks for the rest.
const shownPlaces = 8

// First are the places that a page shows at once.
func (s GroupedMessage) First() []Place { return s.Places[:min(len(s.Places), shownPlaces)] }

// More are the other ones.
func (s GroupedMessage) More() []Place { return s.Places[len(s.First()):] }

// Urgent says whether somebody has to do something about an issue.
func (i *Issue) Urgent() bool { return i.Severity.AtLeast(verdict.Warning) }

// Row is a workload in the table of all of them.
type Row struct {
	Workload, Namespace, Sidecar string
	Runs                         []string
	Pods                         int
	// Worst is the severity of its worst issue; empty without any.
	Worst verdict.Severity
}

// Rows are all workloads, by namespace and name.
func (r *Report) Rows() []Row {
	var rows []Row
	for i := range r.Pods {
		pod := &r.Pods[i]
		name := pod.workload()
		at := slices.IndexFunc(rows, func(row Row) bool { return row.Workload == name })
		if at < 0 {
			at = len(rows)
			rows = append(rows, Row{Workload: name, Namespace: pod.Object.Namespace, Sidecar: pod.Sidecar, Runs: pod.Runs})
		}
		row := &rows[at]
		if row.Pods++; row.Sidecar != pod.Sidecar {
			row.Sidecar = "mixed"
		}
	}
	for i := range r.Issues {
		for _, place := range r.Issues[i].Places {
			at := slices.IndexFunc(rows, func(row Row) bool { return row.Workload == place.Workload })
			if at >= 0 && (rows[at].Worst == "" || r.Issues[i].Severity.AtLeast(rows[at].Worst)) {
				rows[at].Worst = r.Issues[i].Severity
			}
		}
	}
	slices.SortFunc(rows, func(a, b Row) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Workload, b.Workload))
	})
	return rows
}
