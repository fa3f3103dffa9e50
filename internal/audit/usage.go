package audit

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/sluice-dev/sluice/internal/acl/aclusage"
	"github.com/sluice-dev/sluice/report"
)

// unusedGrants is one Kafka cluster's usage, as the text and the page show it.
type unusedGrants struct {
	Cluster, Summary, Unknown string
	Bindings                  []unusedBinding
	// Doubts counts the grants of unknown usage by reason.
	Doubts []string
}

type unusedBinding struct {
	Name, Rest string
	Unused     []aclusage.Permission
}

func (r *Report) unusedGrants() (all []unusedGrants) {
	for _, cluster := range r.Usage {
		view, total, doubts := unusedGrants{Cluster: cluster.Cluster, Unknown: cluster.Unknown}, map[aclusage.State]int{}, map[string]int{}
		for _, binding := range cluster.Bindings {
			for _, one := range binding.Permissions {
				if total[one.State]++; one.State == aclusage.Unknown && cluster.Unknown == "" {
					doubts[one.Reason]++
				}
			}
			if one := unusedOf(binding); len(one.Unused) > 0 {
				view.Bindings = append(view.Bindings, one)
			}
		}
		for _, reason := range slices.Sorted(maps.Keys(doubts)) {
			view.Doubts = append(view.Doubts, fmt.Sprintf("%d unknown: %s", doubts[reason], reason))
		}
		view.Summary = fmt.Sprintf("%d unused, %d in use and %d unknown", total[aclusage.Unused], total[aclusage.InUse], total[aclusage.Unknown])
		if !cluster.From.IsZero() {
			view.Summary += " " + aclusage.Period(cluster.From, cluster.To)
		}
		all = append(all, view)
	}
	return all
}

// unusedOf also describes the binding's other grants, so that a binding that is needed is not deleted.
func unusedOf(binding aclusage.Binding) unusedBinding {
	view, states := unusedBinding{Name: binding.Object.String()}, map[aclusage.State]bool{}
	if binding.Object.Name == "" {
		view.Name = "ACLs that no known object declares"
	}
	for _, one := range binding.Permissions {
		if states[one.State] = true; one.State == aclusage.Unused {
			view.Unused = append(view.Unused, one)
		}
	}
	if states[aclusage.InUse] {
		view.Rest = " (partly in use)"
	} else if states[aclusage.Unknown] {
		view.Rest = " (partly unknown)"
	}
	return view
}

func (r *Report) writeUsage(out *strings.Builder, style report.Style) {
	for _, cluster := range r.unusedGrants() {
		fmt.Fprintf(out, "\n%s\n  %s\n", style.Heading("Unused grants of "+cluster.Cluster), cluster.Summary)
		if cluster.Unknown != "" {
			fmt.Fprintf(out, "  %s: %s\n", style.Doubt("unknown"), cluster.Unknown)
		}
		table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
		for _, binding := range cluster.Bindings {
			fmt.Fprintf(table, "  %s%s\n", binding.Name, binding.Rest)
			for _, one := range binding.Unused {
				fmt.Fprintf(table, "    %s\n", strings.TrimSpace(one.Text()+"\t"+one.Principal+"\t"+one.Reason))
			}
		}
		_ = table.Flush() // writing to a strings.Builder cannot fail
		for _, doubt := range cluster.Doubts {
			fmt.Fprintf(out, "  %s\n", doubt)
		}
	}
}
