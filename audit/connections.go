package audit

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// Connection is one from a workload to Kafka or ZooKeeper.
type Connection struct {
	From verdict.Object `json:"from"`
	// To is the address as the client has it, and Server what is behind it.
	To     string         `json:"to"`
	Server verdict.Object `json:"server"`
	Answer mesh.Answer    `json:"answer"`
	// Because says where it ends, or what is not known; Fix what mends it.
	Because string `json:"because,omitempty"`
	Fix     string `json:"fix,omitempty"`
	// Principal is whom Kafka takes the client for.
	Principal string `json:"principal,omitempty"`

	// rule reports one of Strimzi's own connections; empty for others.
	rule string
}

// connect finds who speaks to the servers of the cluster. Who may not read the policies of the mesh
// gets the rest of the report.
func (r *Report) connect(ctx context.Context, c *Cluster, s settings.Settings) {
	network, err := c.Network(ctx, s)
	if err != nil {
		r.ConnectionsUnread = err.Error()
		return
	}
	for _, member := range network.Members {
		connections, err := network.Connections(ctx, member)
		if err != nil {
			r.ConnectionsUnread = err.Error()
			return
		}
		for _, one := range connections {
			if one.Server != nil && len(one.Server.Ports) > 0 {
				r.addConnection(one)
			}
		}
	}
	for _, one := range network.Entering(ctx) {
		r.addConnection(one)
	}
	slices.SortStableFunc(r.Connections, func(a, b Connection) int {
		return cmp.Or(cmp.Compare(a.Server.String(), b.Server.String()), links.Compare(a.Answer, b.Answer), cmp.Compare(a.From.String(), b.From.String()))
	})
	r.reportConnections()
	for _, resource := range network.Unoperated() {
		if resource.Kind == surroundings.StrimziKafka.Name && c.covers(resource.Namespace) {
			r.Problems = append(r.Problems, Problem{verdict.AuditOperatorUnknown, verdict.Info,
				fmt.Sprintf("no running Cluster Operator was found for %s, so it is unknown whether the operator can reach it", resource)})
		}
	}
}

func (r *Report) addConnection(c *pipeline.Connection) {
	r.Connections = append(r.Connections, Connection{c.From.Object, c.To, c.Server.Object, c.Answer, c.Because, c.Fix, c.Principal, c.Rule})
}

// reportConnections makes problems of the failed connections. Strimzi's own connections between two
// workloads are reported once per fix.
func (r *Report) reportConnections() {
	type cause struct {
		from, server verdict.Object
		fix          string
	}
	seen := map[cause]bool{}
	for _, one := range r.Connections {
		key := cause{one.From, one.Server, one.Fix}
		switch {
		case one.Answer != mesh.No:
		case one.rule == "":
			r.Problems = append(r.Problems, Problem{verdict.AuditClientBlocked, verdict.Error, fmt.Sprintf("%s cannot connect to %s", one.From, one.To)})
		case !seen[key] && !r.hasFinding(one.From, one.rule):
			seen[key] = true
			message := fmt.Sprintf("%s cannot connect to %s: %s", one.From, one.To, one.Because)
			if one.Fix != "" {
				message += "; " + one.Fix
			}
			r.Problems = append(r.Problems, Problem{verdict.Code(one.rule), verdict.Error, message})
		}
	}
}

// ServerClients is a server with those who speak to it.
type ServerClients struct {
	Server verdict.Object
	// Ending do not come through, or nobody knows whether they do; Through do.
	Ending, Through []Connection
}

// Served are all servers that somebody speaks to.
func (r *Report) Served() (all []ServerClients) {
	for _, one := range r.Connections {
		if len(all) == 0 || all[len(all)-1].Server != one.Server {
			all = append(all, ServerClients{Server: one.Server})
		}
		last := &all[len(all)-1]
		if one.Answer == mesh.Yes {
			last.Through = append(last.Through, one)
		} else {
			last.Ending = append(last.Ending, one)
		}
	}
	return all
}

// writeConnections writes those that end on their way.
func (r *Report) writeConnections(out *strings.Builder, style report.Style) {
	if r.ConnectionsUnread != "" {
		fmt.Fprintf(out, "\nWho speaks to whom is not known: %s\n", r.ConnectionsUnread)
	}
	broken := slices.DeleteFunc(slices.Clone(r.Connections), func(one Connection) bool { return one.Answer != mesh.No })
	if len(broken) == 0 {
		return
	}
	fmt.Fprintf(out, "\n%s\n", style.Heading("Clients that do not come through"))
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	for _, one := range broken {
		fmt.Fprintf(table, "  %s\t%s\t%s\n", one.From, one.To, one.Because)
	}
	_ = table.Flush() // a strings.Builder takes everything
}

// colours are those of the lines in a graph.
var colours = map[mesh.Answer]string{mesh.Yes: "darkgreen", mesh.No: "red", mesh.Unknown: "gray"}

// WriteDOT writes who speaks to whom as a graph for Graphviz.
func WriteDOT(to io.Writer, reports ...*Report) error {
	var out strings.Builder
	out.WriteString("digraph connections {\n\trankdir=LR;\n\tnode [shape=box];\n")
	for _, r := range reports {
		for _, one := range r.Connections {
			label := one.To
			if one.Principal != "" {
				label += "\n" + one.Principal
			}
			if one.Answer != mesh.Yes {
				label += "\n" + one.Because
			}
			fmt.Fprintf(&out, "\t%q -> %q [label=%q, color=%s];\n", one.From, one.Server, label, colours[one.Answer])
		}
	}
	out.WriteString("}\n")
	_, err := io.WriteString(to, out.String())
	return err
}
